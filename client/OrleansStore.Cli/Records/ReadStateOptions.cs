using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>The options that choose which state a scan or a count shows: how fresh it must be, or a moment in the past.</summary>
internal sealed class ReadStateOptions
{
    private readonly Option<DateTimeOffset?> _at = TimeOption.Create("--at", "Read the records as they were at this time. The history must reach back to it.");
    private readonly Option<ulong?> _revision = NewOption.Number<ulong>(
        "--revision", "REVISION", "Read the records as they were at this revision. The keys must share a bucket.");

    private readonly Option<TimeSpan?> _maxStale = FreshnessOptions.CreateMaxStale();
    private readonly DefaultedOption<ReadConsistency> _consistency = ChoiceOf<ReadConsistency>.Option(
        "--consistency",
        "How fresh the records must be. With eventual, the nearest datacenter answers, even without a majority. "
            + "With uncommitted, a scan also includes writes that may never have been committed.",
        ReadConsistency.Linearizable);

    /// <summary>Adds the options to a command.</summary>
    public ReadStateOptions(Command command) => command.AddAll(_at, _revision, _consistency, _maxStale);

    /// <summary>Adds the chosen state to a range.</summary>
    /// <exception cref="UsageException">The options contradict each other.</exception>
    public ScanOptions Read(ParseResult arguments, ScanOptions range)
    {
        var (consistency, maxStaleness) = (_consistency.Read(arguments), arguments.GetValue(_maxStale));
        if (maxStaleness is not null && arguments.Has(_consistency) && consistency != ReadConsistency.Bounded)
        {
            throw new UsageException("--max-stale can only be used with --consistency bounded.");
        }

        var options = range with
        {
            Consistency = maxStaleness is null ? consistency : ReadConsistency.Bounded,
            MaxStaleness = maxStaleness,
            At = arguments.GetValue(_at),
            Revision = RevisionOption.Read(arguments, _revision),
        };
        return options is { At: not null, Revision: not null } ? throw new UsageException("Give only one of --at and --revision.") : options;
    }
}
