using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Leases;

/// <summary><c>ostore lease</c></summary>
internal sealed class LeaseCommands : CommandGroup
{
    private const int KeepAlivesPerTimeToLive = 3;
    private const string ExampleId = "5f1c0d2e9b7a4c3d8e6f1a2b3c4d5e6f";
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    private readonly Argument<string> _lease = new("lease") { Description = "The id of the lease, as printed by `ostore lease grant`." };
    private readonly DefaultedOption<TimeSpan> _timeToLive = DurationOption.Create(
        "--ttl", "How long the lease lasts after its last keep-alive, from 1s to 36500d.",
        TimeSpan.FromMinutes(1), StoreLimits.MinLeaseTimeToLive, StoreLimits.MaxLeaseTimeToLive);

    private readonly Option<bool> _once = NewOption.Flag("--once", "Send one keep-alive and exit.");

    public LeaseCommands(CommandRunner runner)
        : base(
            runner,
            "lease",
            "Creates, renews, lists and revokes leases.\n"
                + "A lease is a time to live that several records share, in any buckets. When it ends, the records are deleted. "
                + "To attach a record, use `ostore put KEY VALUE --lease ID`.")
    {
        Add("grant", "Creates a lease and prints its id.", [_timeToLive], GrantAsync, "ostore lease grant --ttl 30s");
        Add(
            "keep-alive",
            "Renews a lease until you stop the command.\nExits with 4 if the lease has ended.",
            [_lease, _once],
            KeepAliveAsync,
            $"ostore lease keep-alive {ExampleId}");
        Add("show", "Shows the remaining time of a lease and the keys attached to it.", [_lease], ShowAsync, $"ostore lease show {ExampleId} --output json");
        Add("revoke", "Ends a lease and deletes its records.", [_lease], RevokeAsync, $"ostore lease revoke {ExampleId}");
        Add("list", "Lists the id and the time to live of every lease.", [], ListAsync, "ostore lease list");
    }

    private async Task<ExitCode> GrantAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var timeToLive = _timeToLive.Read(arguments);
        var lease = await session.Store.MakeLeaseAsync(timeToLive, cancellationToken);

        // The id is alone on its line, for scripts.
        return session.WriteResult(new($"{lease}", DurationOption.Show(timeToLive)), LeaseJson.Default.LeaseOutput, $"{lease}");
    }

    private static async Task<ExitCode> ListAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        await foreach (var (lease, timeToLive) in session.Store.ListLeasesAsync(cancellationToken))
        {
            var result = new LeaseOutput($"{lease}", DurationOption.Show(timeToLive));
            session.WriteResult(result, LeaseJson.Default.LeaseOutput, $"{result.Lease}  {result.Ttl}");
        }

        return ExitCode.Ok;
    }

    private async Task<ExitCode> KeepAliveAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var (lease, once) = (ReadLease(arguments), arguments.GetValue(_once));
        var time = session.Host.Time;
        var timeToLive = (await session.Store.FindLeaseAsync(lease, cancellationToken) ?? throw Ended(lease)).TimeToLive;

        // A timeout of at most the time to live makes the client fail over from a frozen endpoint before the lease ends.
        var timeout = timeToLive < session.Timeout ? timeToLive : session.Timeout;
        var source = LeaseExtensions.SourceOf(session.Store);
        for (var renewedAt = time.GetTimestamp(); ;)
        {
            var sentAt = time.GetTimestamp();
            var interval = (timeToLive < KeepAliveLoop.MaxCountedTime ? timeToLive : KeepAliveLoop.MaxCountedTime) / KeepAlivesPerTimeToLive;
            try
            {
                renewedAt = await source.KeepLeaseAsync(lease, timeout, cancellationToken) ? sentAt : throw Ended(lease);
            }
            catch (StoreException e) when (e.IsTransient && !once && time.GetElapsedTime(renewedAt) < timeToLive)
            {
                interval = RetryPause < interval ? RetryPause : interval;
            }

            if (once)
            {
                return ExitCode.Ok;
            }

            var pause = interval - time.GetElapsedTime(sentAt);
            await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, time, cancellationToken);
        }
    }

    private async Task<ExitCode> ShowAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var lease = ReadLease(arguments);
        var state = await session.Store.FindLeaseAsync(lease, cancellationToken) ?? throw NotFound(lease);
        if (state.Keys.Length < state.KeyCount)
        {
            var reason = session.Namespace is null ? "do not fit in one response" : "are in other namespaces or do not fit in one response";
            session.Notify($"ostore: {state.Keys.Length} of {state.KeyCount} keys are shown. The others {reason}.");
        }

        var keys = state.Keys.Select(static key => KeyText.Encode(key));
        var result = new LeaseOutput($"{lease}", DurationOption.Show(state.TimeToLive), state.Remaining?.TotalSeconds, state.KeyCount, keys);
        var summary = $"{lease}: {result.Ttl} to live{(result.Remaining is { } seconds ? $", {seconds:F0} s left" : "")}, {state.KeyCount} records";
        return session.WriteResult(result, LeaseJson.Default.LeaseOutput, state.Keys.Select(static key => $"  {KeyText.Show(key)}").Prepend(summary));
    }

    private async Task<ExitCode> RevokeAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var lease = ReadLease(arguments);
        return await session.Store.RevokeLeaseAsync(lease, cancellationToken) ? ExitCode.Ok : throw NotFound(lease);
    }

    private LeaseId ReadLease(ParseResult arguments) => LeaseId.TryParse(arguments.GetValue(_lease), out var lease)
        ? lease
        : throw new UsageException($"'{arguments.GetValue(_lease)}' is not a lease id. An id has 32 hexadecimal digits.");

    private static FailureException Ended(LeaseId lease) => new(ErrorCode.LeaseEnded, $"The lease {lease} has ended.");

    private static FailureException NotFound(LeaseId lease) => new(ErrorCode.NotFound, $"There is no lease {lease}. It has ended, or it never existed.");
}
