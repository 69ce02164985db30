using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Links;
using OrleansStore.Service.Silos;

namespace OrleansStore.Grains.Clustering;

/// <summary>Admits silos to this datacenter. Safe for concurrent use.</summary>
/// <remarks>
/// A silo gets copies of the data, so the ability to reach a gateway must not suffice to add one. The seed therefore dials the new silo, as the links will.
/// With TLS, that succeeds only if its certificate names this datacenter. It also keeps an unreachable address out of the topology.
/// </remarks>
internal sealed class Seed(StoreEngine engine, PeerSecurityOptions security, bool hasDatabase, Func<PeerEndpoint, RemoteGateway> dial)
{
    private const int MaxConcurrent = 4;
    private const int MaxAddressLength = 261;

    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(15);

    private int _running;

    /// <exception cref="StoreException">The silo is refused. It may try again if the error is transient.</exception>
    public async Task<SiloAdmission> AdmitAsync(string gateway)
    {
        var endpoint = Check(gateway);
        try
        {
            if (Interlocked.Increment(ref _running) > MaxConcurrent)
            {
                throw Later("It is admitting other silos.");
            }

            var request = await FetchRequestAsync(endpoint);
            using var timeout = new CancellationTokenSource(StepTimeout);
            return await engine.Datacenter.Silos.RegisterAsync(
                new SiloRegistration(request.Datacenter, request.Name, gateway, new StoreId(request.Store), request.Incarnation), timeout.Token);
        }
        catch (OperationCanceledException)
        {
            throw Later("The datacenters did not agree on the change in time. A majority of them must be running.");
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    private static StoreException Later(string reason) => new(ErrorCode.Unavailable, reason, isTransient: true);

    private PeerEndpoint Check(string? gateway)
    {
        if (gateway?.Length > MaxAddressLength || !PeerEndpoint.TryParse(gateway, out var endpoint) || endpoint.Port == 0)
        {
            throw new StoreException(ErrorCode.BadRequest, "The address of the gateway is not HOST:PORT.");
        }

        if (hasDatabase)
        {
            throw new StoreException(
                ErrorCode.BadRequest, "Its datacenter keeps the data in PostgreSQL. Add silos with --storage postgres --clustering postgres instead.");
        }

        if (security.FindErrors([endpoint]) is { Count: > 0 } errors)
        {
            throw new StoreException(ErrorCode.BadRequest, string.Join(' ', errors));
        }

        return engine.Uplink?.Formed.IsCompletedSuccessfully == true ? endpoint : throw Later("Its store has not formed yet.");
    }

    private async Task<JoinRequest> FetchRequestAsync(PeerEndpoint endpoint)
    {
        await using var silo = dial(endpoint);
        try
        {
            await silo.Connected.WaitAsync(StepTimeout);
            return await silo.GetGrain<ISiblingGrain>().GetJoinRequestAsync() is { } request && request.Gateway == endpoint.ToString()
                ? request
                : throw new StoreException(ErrorCode.BadRequest, $"The address {endpoint} leads to another silo. Check --advertise and --public-gateway.");
        }
        catch (Exception reason) when (reason is not StoreException && RemoteGateway.IsFailure(reason))
        {
            throw Later($"It cannot reach the new silo at {endpoint}. Check --advertise, --public-gateway and the firewall.");
        }
    }
}
