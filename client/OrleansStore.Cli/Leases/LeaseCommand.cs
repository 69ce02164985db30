using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Leases;

/// <summary><c>ostore lease</c></summary>
internal sealed class LeaseCommand : CliCommand
{
    private const int SignsPerLife = 3;
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    private readonly Argument<LeaseAction> _action = ChoiceOf<LeaseAction>.Argument(
        "action",
        "grant: makes a lease and tells its id. keep-alive: keeps it until the command is ended; ends with 4 when the lease is over. "
            + "show: tells which records belong to it. revoke: ends it with its records. list: prints the id and the time to live of every lease.");

    private readonly Argument<string?> _lease = new("lease") { Description = "The id; for all but grant and list.", Arity = ArgumentArity.ZeroOrOne };
    private readonly DefaultedOption<TimeSpan> _timeToLive = DurationOption.Create(
        "--ttl", "grant: how long the lease outlives the last keep-alive.",
        TimeSpan.FromMinutes(1), StoreLimits.MinLeaseTimeToLive, StoreLimits.MaxLeaseTimeToLive);

    private readonly Option<bool> _once = new("--once") { Description = "keep-alive: give one keep-alive and end." };

    public LeaseCommand(CommandRunner runner)
        : base(
            runner,
            "lease",
            "Leases: a time to live that records of all buckets share. They end with it. `ostore put KEY VALUE --lease ID` writes such a record.",
            "ostore lease grant --ttl 30s",
            "ostore lease list",
            "ostore lease keep-alive 5f1c0d2e9b7a4c3d8e6f1a2b3c4d5e6f",
            "ostore lease show 5f1c0d2e9b7a4c3d8e6f1a2b3c4d5e6f --output json",
            "ostore lease revoke 5f1c0d2e9b7a4c3d8e6f1a2b3c4d5e6f")
    {
        Arguments.Add(_action);
        Arguments.Add(_lease);
        Options.Add(_timeToLive);
        Options.Add(_once);
    }

    protected override Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var action = arguments.GetValue(_action);
        var text = arguments.GetValue(_lease);
        arguments.Refuse("except with grant", action == LeaseAction.Grant ? [] : [_timeToLive]);
        arguments.Refuse("except with keep-alive", action == LeaseAction.KeepAlive ? [] : [_once]);
        if (action == LeaseAction.Grant)
        {
            return text is null
                ? GrantAsync(session, _timeToLive.Read(arguments), cancellationToken)
                : throw new UsageException("grant makes a new lease; it takes no id.");
        }

        if (action == LeaseAction.List)
        {
            return text is null ? ListAsync(session, cancellationToken) : throw new UsageException("list prints all leases; it takes no id.");
        }

        var lease = LeaseId.TryParse(text, out var parsed)
            ? parsed
            : throw new UsageException("The id of the lease is missing, or none: it has 32 hexadecimal digits.");
        return action switch
        {
            LeaseAction.KeepAlive => KeepAsync(session, lease, arguments.GetValue(_once), cancellationToken),
            LeaseAction.Show => ShowAsync(session, lease, cancellationToken),
            _ => RevokeAsync(session, lease, cancellationToken),
        };
    }

    private static async Task<ExitCode> GrantAsync(CliSession session, TimeSpan timeToLive, CancellationToken cancellationToken)
    {
        var lease = await session.Store.MakeLeaseAsync(timeToLive, cancellationToken);
        if (session.IsJson)
        {
            WriteJson(session, lease, timeToLive);
        }
        else
        {
            // Alone on its line, for scripts.
            session.Output.WriteLine(lease.ToString());
        }

        return ExitCode.Ok;
    }

    private static async Task<ExitCode> ListAsync(CliSession session, CancellationToken cancellationToken)
    {
        await foreach (var (lease, timeToLive) in session.Store.ListLeasesAsync(cancellationToken))
        {
            if (session.IsJson)
            {
                WriteJson(session, lease, timeToLive);
            }
            else
            {
                session.Output.WriteLine($"{lease}  {DurationOption.Show(timeToLive)}");
            }
        }

        return ExitCode.Ok;
    }

    private static void WriteJson(CliSession session, LeaseId lease, TimeSpan timeToLive) => session.WriteJson(json =>
    {
        json.WriteString("lease"u8, lease.ToString());
        json.WriteString("ttl"u8, DurationOption.Show(timeToLive));
    });

    private static async Task<ExitCode> KeepAsync(CliSession session, LeaseId lease, bool once, CancellationToken cancellationToken)
    {
        var time = session.Host.Time;
        var timeToLive = (await session.Store.FindLeaseAsync(lease, cancellationToken) ?? throw Ended()).TimeToLive;

        // With the time to live as its timeout, a keep-alive leaves a frozen address early enough.
        var timeout = timeToLive < session.Timeout ? timeToLive : session.Timeout;
        var source = LeaseExtensions.SourceOf(session.Store);
        for (var heardAt = time.GetTimestamp(); ;)
        {
            var sentAt = time.GetTimestamp();
            var interval = timeToLive / SignsPerLife;
            try
            {
                heardAt = await source.KeepLeaseAsync(lease, timeout, cancellationToken) ? sentAt : throw Ended();
            }
            catch (StoreException e) when (e.IsTransient && !once && time.GetElapsedTime(heardAt) < timeToLive)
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

    private static async Task<ExitCode> ShowAsync(CliSession session, LeaseId lease, CancellationToken cancellationToken)
    {
        var state = await session.Store.FindLeaseAsync(lease, cancellationToken) ?? throw NotFound();
        if (state.Keys.Length < state.KeyCount)
        {
            var reason = session.Namespace is null ? "do not fit into one answer" : "are in other namespaces or do not fit into one answer";
            session.Tell($"ostore: {state.Keys.Length} of {state.KeyCount} keys are shown. The others {reason}.");
        }

        if (session.IsJson)
        {
            session.WriteJson(json =>
            {
                json.WriteString("lease"u8, lease.ToString());
                json.WriteString("ttl"u8, DurationOption.Show(state.TimeToLive));
                if (state.Remaining is { } left)
                {
                    json.WriteNumber("remaining"u8, left.TotalSeconds);
                }

                json.WriteNumber("count"u8, state.KeyCount);
                json.WriteStartArray("keys"u8);
                foreach (var key in state.Keys)
                {
                    json.WriteStringValue(KeyText.Encode(key));
                }

                json.WriteEndArray();
            });
            return ExitCode.Ok;
        }

        var remaining = state.Remaining is { } time ? $", {time.TotalSeconds:F0} s left" : string.Empty;
        session.Output.WriteLine($"{lease}: {DurationOption.Show(state.TimeToLive)} to live{remaining}, {state.KeyCount} records");
        foreach (var key in state.Keys)
        {
            session.Output.WriteLine($"  {KeyText.Show(key)}");
        }

        return ExitCode.Ok;
    }

    private static async Task<ExitCode> RevokeAsync(CliSession session, LeaseId lease, CancellationToken cancellationToken) =>
        await session.Store.RevokeLeaseAsync(lease, cancellationToken) ? ExitCode.Ok : throw NotFound();

    private static FailureException Ended() => new(new Failure(ExitCode.PreconditionFailed, "lease-ended", "The lease has ended."));

    private static FailureException NotFound() => new(new Failure(ExitCode.NotFound, "not-found", "There is no such lease: it has ended, or was never made."));
}
