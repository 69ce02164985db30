using System.Diagnostics;
using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Growth;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Links;

namespace OrleansStore.Grains.Clustering;

/// <summary>Registers this silo with a seed, before its store starts.</summary>
internal sealed partial class SeedClient(Func<PeerEndpoint, RemoteGateway> dial, ILogger<SeedClient> logger)
{
    // The seed may be starting at the same time, and its store may then wait for other datacenters.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan AdmissionTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RejectionTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private volatile JoinRequest? _pending;

    /// <summary>The request that the seed fetches; null unless a registration is running.</summary>
    public JoinRequest? Pending => _pending;

    /// <summary>Returns the name of the silo and the text with which it joins the store.</summary>
    /// <exception cref="StoreException">No seed was reached, or one refused.</exception>
    public async Task<(string Name, string Join)> RegisterAsync(IReadOnlyList<PeerEndpoint> seeds, JoinRequest request, CancellationToken cancellationToken)
    {
        var clients = seeds.Select(dial).ToList();
        var names = string.Join(", ", seeds);
        _pending = request;
        LogRegistering(request.Gateway, request.Datacenter, names);
        try
        {
            await ConnectAsync(clients, request.Datacenter, cancellationToken);
            return await RequestAsync(clients, request.Gateway, cancellationToken);
        }
        finally
        {
            _pending = null;
            await Task.WhenAll(clients.Select(static client => client.DisposeAsync().AsTask()));
        }
    }

    private static async Task ConnectAsync(List<RemoteGateway> seeds, string datacenter, CancellationToken cancellationToken)
    {
        for (var began = Stopwatch.GetTimestamp(); !seeds.Exists(static seed => seed.Connected.IsCompleted);)
        {
            await Task.Delay(RetryDelay / 10, cancellationToken);

            var waited = Stopwatch.GetElapsedTime(began);
            var isForeign = seeds.TrueForAll(static seed => seed.Endpoints.IsOtherCluster);
            var problem = isForeign ? "The seed belongs to another datacenter"
                : waited > RejectionTimeout && seeds.TrueForAll(IsRejecting)
                    ? "The seed does not answer: its address accepts connections and closes them. It may be down behind a proxy, or reject this silo, "
                        + "because it belongs to another datacenter or service"
                : waited > ConnectTimeout ? "No seed could be reached"
                : null;
            if (problem is not null && !seeds.Exists(static seed => seed.Connected.IsCompleted))
            {
                var errors = string.Join("; ", seeds.Select(static seed => $"{seed.Name}: {seed.Endpoints.LastError ?? "no answer"}"));
                throw new StoreException(
                    isForeign ? ErrorCode.IdentityMismatch : ErrorCode.Unavailable,
                    $"{problem} ({errors}). --seed must name the gateway port " +
                    $"of a running silo of {datacenter}, and both silos must trust the same certificate authority.",
                    isTransient: false);
            }
        }
    }

    // A gateway closes the connection of a client with another cluster id without a reason, and Orleans has no exception type for that.
    private static bool IsRejecting(RemoteGateway seed) => seed.Endpoints.LastError?.Contains("terminated prematurely", StringComparison.Ordinal) == true;

    private async Task<(string Name, string Join)> RequestAsync(List<RemoteGateway> seeds, string gateway, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        string? logged = null;
        for (var attempt = 0; ; attempt++)
        {
            var connected = seeds.FindAll(static seed => seed.Connected.IsCompleted);
            var seed = connected[attempt % connected.Count];
            var (name, join, refusal, isTransient) = await CallAsync(seed, gateway).WaitAsync(cancellationToken);
            if (refusal is null)
            {
                return (name!, join!);
            }

            // An outage of other silos can last for any time, and an exit would be taken for wrong settings.
            began = refusal.Contains(SiloRules.LastCopy, StringComparison.Ordinal) ? Stopwatch.GetTimestamp() : began;
            if (!isTransient || Stopwatch.GetElapsedTime(began) > AdmissionTimeout)
            {
                throw new StoreException(
                    isTransient ? ErrorCode.Unavailable : ErrorCode.IdentityMismatch,
                    $"The seed {seed.Name} did not admit this silo. {refusal}",
                    isTransient: false);
            }

            if (refusal != logged)
            {
                LogWaiting(seed.Name, refusal);
                logged = refusal;
            }

            await Task.Delay(RetryDelay, cancellationToken);
        }
    }

    private static async Task<(string? Name, string? Join, string? Refusal, bool IsTransient)> CallAsync(RemoteGateway seed, string gateway)
    {
        try
        {
            return await seed.GetGrain<ISiblingGrain>().AdmitAsync(gateway);
        }
        catch (Exception reason)
        {
            // An older silo answers with whichever exception its serializer throws for the unknown call.
            return (null, null, $"The call failed; a seed needs release 0.4 or later. The cause: {reason.Message}", RemoteGateway.IsFailure(reason));
        }
    }

    [LoggerMessage(7011, LogLevel.Information, "The silo at {Gateway} asks to join {Datacenter} through {Seeds}")]
    private partial void LogRegistering(string gateway, string datacenter, string seeds);

    [LoggerMessage(7012, LogLevel.Information, "The seed {Seed} cannot admit this silo yet. {Reason}")]
    private partial void LogWaiting(string seed, string reason);
}
