using System.Threading.Channels;
using OrleansStore.Datacenters.Links;
using OrleansStore.Grains.Links;
using OrleansStore.Placement;

namespace OrleansStore.Grains.Clustering;

/// <summary>Exchanges introductions with other silos, also before the store has started. Safe for concurrent use.</summary>
internal sealed class Introductions(string datacenter, PeerSecurityOptions security)
{
    // Callers repeat themselves, so the oldest may be dropped.
    private readonly Channel<Caller> _callers =
        Channel.CreateBounded<Caller>(new BoundedChannelOptions(TopologySilos.MaxSilos) { FullMode = BoundedChannelFullMode.DropOldest });

    private readonly TaskCompletionSource<Caller> _sibling = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public event Action? Received;

    /// <summary>Describes this silo; null until its store has started.</summary>
    public Func<SiloIntroduction>? Describe { get; set; }

    public ChannelReader<Caller> Callers => _callers.Reader;

    /// <summary>Completes when a silo of this datacenter looks for a member of its store at this gateway.</summary>
    public Task<Caller> Sibling => _sibling.Task;

    public SiloIntroduction? Receive(SiloIntroduction? caller, string? expected)
    {
        if (caller is { Name.Length: <= Datacenter.MaxNameLength, Gateway.Length: <= Datacenter.MaxAddressLength }
            && PeerEndpoint.TryParse(caller.Gateway, out var gateway) && security.FindErrors([gateway]).Count == 0)
        {
            var seeksSibling = caller.Datacenter == datacenter && caller.Store != 0 && expected?.Length <= Datacenter.MaxNameLength;
            var received = new Caller(caller.Store, caller.Name, gateway, seeksSibling ? expected : null);
            _callers.Writer.TryWrite(received);
            if (seeksSibling)
            {
                _sibling.TrySetResult(received);
            }

            Received?.Invoke();
        }

        return Describe?.Invoke();
    }

    /// <summary>Introduces this silo at a gateway. The response is null if no store runs there, or if its release does not know the call.</summary>
    public async Task<(SiloIntroduction? Response, bool IsOlderRelease)> ExchangeAsync(RemoteGateway gateway, string? expected = null, int attempts = 1)
    {
        var own = Describe?.Invoke();
        try
        {
            return (gateway.IsConnected ? await gateway.GetGrain<ISiblingGrain>().IntroduceAsync(own, expected) : null, false);
        }
        catch (TimeoutException) when (attempts > 1)
        {
            return await ExchangeAsync(gateway, expected, attempts - 1);
        }
        catch (Exception reason)
        {
            // An older silo answers with whichever exception its serializer throws for the unknown call. The links report any other failure.
            return (null, !RemoteGateway.IsFailure(reason));
        }
    }

    /// <summary>The unverified claims of a caller. A sibling also names the silo that it expects at this gateway.</summary>
    internal sealed record Caller(UInt128 Store, string Name, PeerEndpoint Gateway, string? Expected);
}
