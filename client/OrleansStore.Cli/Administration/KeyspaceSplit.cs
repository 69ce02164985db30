using System.CommandLine;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract;
using OrleansStore.Storage.Space;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore keyspace split</c>: orders a split, and follows its progress.</summary>
internal sealed class KeyspaceSplit
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Option<int?> _buckets = NewOption.Number<int>(
        "--buckets", "N", "The new number of buckets, a power of two. Fewer than were ordered cancels the doublings that have not begun.");
    private readonly Option<bool> _dryRun = NewOption.Flag("--dry-run", "Check the count and the free disk space, and change nothing.");

    private readonly Option<TimeSpan?> _wait = DurationOption.CreateOptional(
        "--wait", "Show the progress, and wait up to this long for the split to finish.", TimeSpan.Zero, TimeSpan.FromDays(30));

    public IEnumerable<Option> Options => [_buckets, _wait, _dryRun];

    public static string DescribeSettings(SplitAnswer split) => split switch
    {
        { GrowthBytes: { } bytes } =>
            $"It doubles by itself when most buckets are busy or exceed {ByteText.Of(bytes)}, until it uses {Math.Min(split.MaxBuckets, 64)} buckets.",
        { SplitBytes: { } bytes } => $"It doubles by itself when most buckets exceed {ByteText.Of(bytes)}, up to {split.MaxBuckets} buckets.",
        _ => "Automatic splitting is off.",
    };

    public async Task<ExitCode> RunAsync(CliSession session, string name, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (buckets, wait, isDryRun) = (arguments.GetValue(_buckets), arguments.GetValue(_wait), arguments.GetValue(_dryRun));
        if (isDryRun && (buckets is null || wait is not null))
        {
            throw new UsageException("--dry-run needs --buckets, and cannot be combined with --wait.");
        }

        var split = buckets is { } count
            ? await session.Connection.SplitKeyspaceAsync(name, count, isDryRun, cancellationToken)
            : await session.Connection.GetSplitAsync(name, cancellationToken);
        split = wait is { } limit ? await FollowAsync(session, split, limit, cancellationToken) : split;
        string[] lines = isDryRun
            ? [$"Nothing was changed. {name} would go from {split.Buckets} to {split.WantedBuckets} buckets. {split.WaitsFor}".TrimEnd()]
            : [DescribeProgress(split), DescribeSettings(split)];
        return session.WriteResult(split, ContractJson.TypeOf<SplitAnswer>(), lines);
    }

    private static string DescribeProgress(SplitAnswer split) => split.Buckets == split.WantedBuckets
        ? $"{split.Keyspace} {(split.GrowthBytes is null ? "has" : "uses")} {split.Buckets} {(split.Buckets == 1 ? "bucket" : "buckets")}."
        : $"{split.Keyspace} is splitting, and has {split.Buckets + split.SplitBuckets} of {split.WantedBuckets} buckets. {split.WaitsFor}".TrimEnd();

    private static async Task<SplitAnswer> FollowAsync(CliSession session, SplitAnswer split, TimeSpan limit, CancellationToken cancellationToken)
    {
        // The goal is fixed here, because a later answer may come from a silo that has not heard of the order yet.
        var (time, goal, progress) = (session.Host.Time, split.WantedBuckets, DescribeProgress(split));
        var (since, shown) = (time.GetTimestamp(), string.Empty);
        while (split.Buckets < goal)
        {
            if (time.GetElapsedTime(since) >= limit)
            {
                throw new FailureException(
                    ErrorCode.Unavailable,
                    $"The split did not finish within {DurationOption.Show(limit)}. {progress}",
                    "It continues in the background. Repeat the command to wait longer.");
            }

            if (progress != shown)
            {
                shown = progress;
                session.Notify($"ostore: {time.GetElapsedTime(since).TotalSeconds:0} s: {progress}");
            }

            await Task.Delay(Interval, time, cancellationToken);
            try
            {
                split = await session.Connection.GetSplitAsync(split.Keyspace, cancellationToken);
                progress = DescribeProgress(split);
            }
            catch (StoreException reason) when (reason.Code == ErrorCode.Unavailable)
            {
                progress = reason.Message;
            }
        }

        return split;
    }
}
