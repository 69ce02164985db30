using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary><c>ostore undelete</c></summary>
internal sealed class UndeleteCommand : CliCommand
{
    private readonly Argument<string> _prefix = new("prefix") { Description = "The key prefix of the records to restore, percent-encoded." };
    private readonly DefaultedOption<TimeSpan> _since = DurationOption.Create(
        "--since",
        "Restore the records that were deleted within this time. By default the store keeps 10 minutes of history, and less under heavy writes.",
        TimeSpan.FromMinutes(9), TimeSpan.FromSeconds(1), TimeSpan.FromDays(365));
    private readonly Option<bool> _dryRun = NewOption.Flag("--dry-run", "Count the records, and restore nothing.");

    public UndeleteCommand(CommandRunner runner)
        : base(
            runner,
            "undelete",
            "Restores recently deleted records with a key prefix.\n"
                + "Records keep their time to live, lease and flags. A newer record with the same key is not overwritten. Records that cannot be restored "
                + "are listed. If a collection refuses documents, or the history of some buckets is too short, it restores the rest and exits with 1. "
                + "The records of queues are skipped, because completed jobs would run again.",
            "ostore undelete orders/ --since 5m --dry-run",
            "ostore undelete orders/ --since 5m") => this.AddAll(_prefix, _since, _dryRun);

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var prefix = RangeOptions.Bound(arguments.GetValue(_prefix), "The prefix", StoreLimits.MaxKeyBytes, isBase64: false);
        var isDryRun = arguments.GetValue(_dryRun);
        var done = new Counter();
        var options = new UndeleteOptions
        {
            IsDryRun = isDryRun,
            Progress = done,
            AllowsGaps = true,
            OnNotRestored = (key, obstacle) => Report(session, key, obstacle),
            Timeout = session.PageTimeout,
        };
        var running = session.Store.UndeletePrefixAsync(prefix, session.Host.Time.GetUtcNow() - _since.Read(arguments), options, cancellationToken).AsTask();
        try
        {
            await new ProgressDisplay(session.Host).ShowAsync("restoring records", total: null, () => done.Value, running);
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException && done.Value > 0)
        {
            session.Notify($"ostore: The restore stopped after {done.Value} records. Run the same command again to continue.");
            throw;
        }

        var outcome = await running;
        var result = new PrefixOutput(
            isDryRun ? "counted" : "restored", KeyText.Encode(prefix), outcome.Restored, outcome.Replaced, outcome.Ended,
            outcome.Gap?.Buckets, outcome.Gap?.CompleteSince.ToString(), outcome.Refused, outcome.QueueRecords);
        var summary = $"{(isDryRun ? "would restore" : "restored")} {outcome.Restored} records under {KeyText.Show(prefix)}";
        string[] lines = outcome.Replaced > 0 ? [summary, $"{outcome.Replaced} other keys have newer records, which were kept"] : [summary];
        session.WriteResult(result, RecordJson.Default.PrefixOutput, lines);
        if (outcome.QueueRecords > 0)
        {
            session.Notify($"ostore: {outcome.QueueRecords} records of queues were skipped, because completed jobs would run again.");
        }

        if (outcome.Refused > 0)
        {
            session.Notify($"ostore: {outcome.Refused} documents were not restored, because their collection refused them. "
                + "Read them with `ostore get --at`, and put corrected ones.");
        }

        if (outcome.Gap is not { } gap)
        {
            return outcome.Refused > 0 ? ExitCode.Failed : ExitCode.Ok;
        }

        session.Notify($"ostore: In {gap.Buckets} buckets the history reaches back to {gap.CompleteSince} only. "
            + "Records that were deleted there before that time cannot be listed or restored.");
        session.Notify("If records are missing, import them from an export with --if-absent. A keyspace keeps more history with --history-bytes.");
        return ExitCode.Failed;
    }

    private static void Report(CliSession session, StoreKey key, UndeleteObstacle obstacle)
    {
        // Every job leaves several deleted records, which would bury the other reports.
        if (obstacle != UndeleteObstacle.BelongsToQueue)
        {
            session.Notify($"not restored: {KeyText.Show(key)}: {Describe(obstacle)}");
        }
    }

    private static string Describe(UndeleteObstacle obstacle) => obstacle switch
    {
        UndeleteObstacle.Replaced => "the key has a newer record",
        UndeleteObstacle.Expired => "it has expired",
        UndeleteObstacle.DuplicateValue => "another document has its value in a unique index",
        UndeleteObstacle.InvalidDocument => "it does not fit its collection",
        _ => "its lease has ended",
    };

    private sealed class Counter : IProgress<long>
    {
        private long _value;

        public long Value => Interlocked.Read(ref _value);

        public void Report(long value) => Interlocked.Exchange(ref _value, value);
    }
}
