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
    private readonly Argument<string> _prefix = new("prefix") { Description = "What the keys begin with, percent-encoded." };
    private readonly DefaultedOption<TimeSpan> _since = DurationOption.Create(
        "--since",
        "How long ago the first of them was deleted. The store keeps changes for ten minutes, and less where much is written.",
        TimeSpan.FromMinutes(9), TimeSpan.FromSeconds(1), TimeSpan.FromDays(365));
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Only count." };

    public UndeleteCommand(CommandRunner runner)
        : base(
            runner,
            "undelete",
            "Restores deleted records with their time to live, lease and flags, and lists those that it cannot restore. Newer records under the same keys "
            + "are kept. If the history of some buckets does not reach back far enough, it restores what is left and exits with 1.",
            "ostore undelete orders/ --since 5m --dry-run",
            "ostore undelete orders/ --since 5m")
    {
        Arguments.Add(_prefix);
        Options.Add(_since);
        Options.Add(_dryRun);
    }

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
            OnNotRestored = (key, obstacle) => session.Tell($"not restored: {KeyText.Show(key)}: {Describe(obstacle)}"),
            Timeout = session.PageTimeout,
        };
        var running = session.Store.UndeletePrefixAsync(prefix, session.Host.Time.GetUtcNow() - _since.Read(arguments), options, cancellationToken).AsTask();
        try
        {
            await new ProgressDisplay(session.Host).ShowAsync("bringing back records", total: null, () => done.Value, running);
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException && done.Value > 0)
        {
            session.Tell($"ostore: It ended after {done.Value} records; the same command goes on.");
            throw;
        }

        var outcome = await running;
        Write(session, prefix, isDryRun, outcome);
        if (outcome.Gap is not { } gap)
        {
            return ExitCode.Ok;
        }

        session.Tell($"ostore: In {gap.Buckets} buckets the history reaches back to {gap.CompleteSince} only. "
            + "Records that were deleted there before that time cannot be listed or restored.");
        session.Tell("If records are missing, import them from an export with --if-absent. A keyspace keeps more history with --history-bytes.");
        return ExitCode.Failed;
    }

    private static string Describe(UndeleteObstacle obstacle) => obstacle switch
    {
        UndeleteObstacle.Replaced => "the key has a newer record",
        UndeleteObstacle.Expired => "it has expired",
        _ => "its lease has ended",
    };

    private static void Write(CliSession session, byte[] prefix, bool isDryRun, UndeleteOutcome outcome)
    {
        if (session.IsJson)
        {
            session.WriteJson(json =>
            {
                json.WriteString("status"u8, isDryRun ? "counted" : "restored");
                json.WriteString("prefix"u8, KeyText.Encode(prefix));
                json.WriteNumber("count"u8, outcome.Restored);
                json.WriteNumber("replaced"u8, outcome.Replaced);
                json.WriteNumber("ended"u8, outcome.Ended);
                if (outcome.Gap is { } gap)
                {
                    json.WriteNumber("incompleteBuckets"u8, gap.Buckets);
                    json.WriteString("completeSince"u8, gap.CompleteSince.ToString());
                }
            });
            return;
        }

        session.Output.WriteLine($"{(isDryRun ? "would restore" : "restored")} {outcome.Restored} records under {KeyText.Show(prefix)}");
        if (outcome.Replaced > 0)
        {
            session.Output.WriteLine($"{outcome.Replaced} others have been written anew since, and were kept");
        }
    }

    private sealed class Counter : IProgress<long>
    {
        private long _value;

        public long Value => Interlocked.Read(ref _value);

        public void Report(long value) => Interlocked.Exchange(ref _value, value);
    }
}
