using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Encryption;

/// <summary>Shows or rotates the data keys of the silo at each endpoint.</summary>
/// <remarks>Each endpoint has its own client, because a request that failed over to another datacenter would act on other keys.</remarks>
internal sealed class EncryptionRound
{
    private static readonly TimeSpan FirstPollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromSeconds(10);

    private readonly CliSession _session;
    private readonly TimeSpan? _wait;
    private readonly CancellationToken _cancellationToken;
    private readonly long _started;

    private EncryptionRound(CliSession session, TimeSpan? wait, CancellationToken cancellationToken) =>
        (_session, _wait, _cancellationToken, _started) = (session, wait, cancellationToken, session.Host.Time.GetTimestamp());

    private TimeSpan Remaining => (_wait ?? TimeSpan.Zero) - _session.Host.Time.GetElapsedTime(_started);

    /// <summary>Writes one result for each silo that answers and one failure for each endpoint that does not, and names the other silos.</summary>
    /// <returns>The exit code of the first failure. A silo that was left out is a failure too, because scripts take success for the whole store.</returns>
    public static async Task<ExitCode> RunAsync(CliSession session, bool rotates, TimeSpan? wait, CancellationToken cancellationToken)
    {
        var round = new EncryptionRound(session, wait, cancellationToken);
        var found = await Task.WhenAll(session.Endpoints.Select(endpoint => round.CallAsync(new Reply(endpoint), rotates: false)));

        // Silos that share a database have the same keys, and report the same name. Every other silo reports its own.
        var targets = found.DistinctBy(static reply => reply.Status?.Datacenter ?? reply.Endpoint.AbsoluteUri).ToList();
        var replies = await Task.WhenAll(targets.Select(reply => round.FinishAsync(reply, rotates)));
        var listed = await round.ListSilosAsync([.. replies.Where(static reply => reply.Status is not null).Select(static reply => reply.Endpoint)]);
        var (silos, isComplete) = (listed ?? [], listed is not null);
        var namesSilos = silos.Exists(static silo => silo.Name != silo.Datacenter);
        var exit = ExitCode.Ok;
        foreach (var reply in replies)
        {
            if (reply.Status is { } status)
            {
                session.WriteResult(status, ContractJson.TypeOf<EncryptionAnswer>(), EncryptionText.Describe(status, namesSilos));
            }

            if (reply.Failure is { } failure)
            {
                session.Flush();
                await failure.ReportAsync(session.Host, session.IsJson);
                exit = exit == ExitCode.Ok ? failure.Exit : exit;
            }
        }

        // A failed rotation has been reported above, and may have taken effect.
        var reached = replies.Zip(targets, static (last, first) => (last.Status ?? first.Status)?.Datacenter).OfType<string>();
        if (string.Join(", ", silos.Select(static silo => silo.Name).Except(reached)) is { Length: > 0 } omitted)
        {
            session.Flush();
            session.Notify($"ostore: not {(rotates ? "rotated" : "checked")}: {omitted}. Each silo has its own keys, and needs its address in --endpoints.");
            isComplete = false;
        }

        return exit == ExitCode.Ok && !isComplete ? ExitCode.Unavailable : exit;
    }

    /// <summary>Lists the silos that are not lost. After a failure, it returns null, because the results of the endpoints hold without the list.</summary>
    private async Task<List<SiloTopologyEntry>?> ListSilosAsync(Uri[] endpoints)
    {
        if (endpoints.Length == 0)
        {
            return [];
        }

        using var store = _session.Connect(endpoints);
        try
        {
            return [.. (await store.ListSilosAsync(_cancellationToken)).Silos.Where(static silo => silo.State != SiloTopologyEntry.Lost)];
        }
        catch (StoreException reason)
        {
            _session.Notify($"ostore: the silos could not be listed, so --endpoints may omit some. {reason.Message}");
            return null;
        }
    }

    private async Task<Reply> FinishAsync(Reply reply, bool rotates)
    {
        if (rotates)
        {
            reply = reply.Failure is null ? await CallAsync(reply, rotates: true) : reply;
            if (reply.Failure is not null)
            {
                return reply with { Status = null };
            }
        }

        return _wait is null ? reply : await WaitAsync(reply);
    }

    /// <summary>Polls until the data is rewritten. A datacenter that restarts meanwhile continues its work, so the wait outlasts an outage.</summary>
    private async Task<Reply> WaitAsync(Reply reply)
    {
        for (var interval = FirstPollInterval; IsPending(reply); interval = interval * 1.5 < MaxPollInterval ? interval * 1.5 : MaxPollInterval)
        {
            var remaining = Remaining;
            if (remaining <= TimeSpan.Zero)
            {
                var message = $"{reply.Status?.Datacenter} has not finished within {DurationOption.Show(_wait!.Value)}. It continues in the background.";
                return reply with { Failure = reply.Failure ?? new(ExitCode.Unavailable, "unfinished", message, "Follow it with: ostore encryption status") };
            }

            await Task.Delay(remaining < interval ? remaining : interval, _session.Host.Time, _cancellationToken);
            var next = await CallAsync(reply, rotates: false);

            // Behind a load balancer, another datacenter may answer.
            reply = reply.Status is null || next.Status?.Datacenter == reply.Status.Datacenter ? next : reply;
        }

        return reply is { Failure: null, Status: { State: EncryptionAnswer.Off, Datacenter: var name } }
            ? reply with { Failure = new(ExitCode.PreconditionFailed, "not-encrypted", $"{name} has no master key, so its data will not become encrypted.") }
            : reply;
    }

    private static bool IsPending(Reply reply) =>
        reply.Failure is { } failure ? failure.Exit == ExitCode.Unavailable : reply.Status!.State is not (EncryptionAnswer.Encrypted or EncryptionAnswer.Off);

    /// <returns>The new status, or the previous one with the failure.</returns>
    private async Task<Reply> CallAsync(Reply previous, bool rotates)
    {
        using var store = _session.Connect([previous.Endpoint]);
        try
        {
            return new Reply(previous.Endpoint, await store.AdministerEncryptionAsync(rotates, _cancellationToken));
        }
        catch (StoreException reason)
        {
            var text = reason.Code == ErrorCode.NotFound ? "It runs a release without encryption at rest." : reason.Message;
            var message = $"{previous.Endpoint.GetLeftPart(UriPartial.Authority)}: {text}";
            return previous with { Failure = new Failure(Failures.ExitOf(reason.Code), Failures.NameOf(reason.Code), message) };
        }
    }

    private sealed record Reply(Uri Endpoint, EncryptionAnswer? Status = null, Failure? Failure = null);
}
