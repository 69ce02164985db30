using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>The options that choose how fresh the result of a get or a query must be.</summary>
internal sealed class ReadLevelOptions
{
    private readonly Option<bool> _eventual = NewOption.Flag(
        "--eventual", "Read from the nearest datacenter, even if it is cut off from the others. The result may be out of date.");

    private readonly Option<StorePosition?> _after = FreshnessOptions.CreateAfter();
    private readonly Option<TimeSpan?> _maxStale = FreshnessOptions.CreateMaxStale();

    public Option[] All => [_eventual, _after, _maxStale];

    /// <summary>Returns options whose <see cref="CallOptions.Seen"/> is not null.</summary>
    /// <exception cref="UsageException">The options contradict each other.</exception>
    public ReadOptions Read(ParseResult arguments)
    {
        var maxStaleness = arguments.GetValue(_maxStale);
        if (maxStaleness is not null && arguments.GetValue(_eventual))
        {
            throw new UsageException("--eventual accepts a record of any age, and --max-stale limits its age. Give only one of them.");
        }

        // With --after, any datacenter that has reached the position may serve the read.
        var consistency = maxStaleness is not null ? ReadConsistency.Bounded
            : arguments.GetValue(_eventual) || arguments.Has(_after) ? ReadConsistency.Eventual
            : ReadConsistency.Linearizable;
        return new ReadOptions { Consistency = consistency, MaxStaleness = maxStaleness, Seen = arguments.GetValue(_after) ?? new StorePosition() };
    }
}
