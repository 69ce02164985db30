using System.CommandLine;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Records;

/// <summary>The options that end the life of a record that is put.</summary>
internal sealed class LifetimeOptions
{
    private readonly Option<TimeSpan?> _timeToLive = DurationOption.CreateTimeToLive(
        "Delete the record after this time, such as 30s, 10m or 7d, or never. Default: the keyspace's default time to live, if it has one.");

    private readonly Option<LeaseId?> _lease = NewOption.Parsed<LeaseId?>(
        "--lease",
        "LEASE",
        "Attach the record to this lease. It is deleted when the lease ends.",
        "an id that `ostore lease grant` has printed",
        static text => LeaseId.TryParse(text, out var lease) ? lease : null);

    public Option[] All => [_timeToLive, _lease];

    public TimeSpan? ReadTimeToLive(ParseResult arguments) => arguments.GetValue(_timeToLive);

    public LeaseId? ReadLease(ParseResult arguments) => arguments.GetValue(_lease);
}
