using System.Net;
using System.Net.Sockets;

namespace OrleansStore.Verification.Nemesis.Links;

/// <summary>One link for every ordered pair of datacenters, and the proxies that use them. Faults are thread-safe, but opening a proxy is not.</summary>
/// <param name="count">The number of datacenters.</param>
/// <param name="conditions">The latency and bandwidth between two of them. Traffic within one is not slowed.</param>
/// <param name="random">For jitter.</param>
/// <param name="time">The clock.</param>
internal sealed class LinkMesh(int count, LinkConditions conditions, SplitMix64 random, TimeProvider time) : IAsyncDisposable
{
    private readonly Link[] _links = [.. Enumerable.Range(0, count * count).Select(i => new Link(i / count == i % count ? new() : conditions))];
    private readonly List<LinkProxy> _proxies = [];

    private Link this[int from, int to] => _links[(from * count) + to];

    /// <summary>Opens a proxy for one calling datacenter to a target in another, and returns its address.</summary>
    public IPEndPoint Open(int from, int to, IPEndPoint target) => Open(_ => Task.FromResult<int?>(from), to, target);

    /// <summary>Opens a proxy that all datacenters share. It resets a connection whose calling datacenter is not found.</summary>
    public IPEndPoint Open(Func<Socket, Task<int?>> findCaller, int to, IPEndPoint target)
    {
        _proxies.Add(new LinkProxy(
            target, async socket => await findCaller(socket).ConfigureAwait(false) is { } caller ? this[caller, to] : null, random.Fork(), time));
        return _proxies[^1].Address;
    }

    /// <summary>Blocks all traffic from one datacenter to another without resetting connections.</summary>
    public void Hold(int from, int to)
    {
        this[from, to].Forward.Close();
        this[to, from].Backward.Close();
    }

    /// <summary>Resets the connections of two datacenters and refuses new ones.</summary>
    public void Cut(int one, int other)
    {
        this[one, other].Cut();
        this[other, one].Cut();
    }

    /// <summary>Heals everything.</summary>
    public void Restore() => Array.ForEach(_links, static link => link.Restore());

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_proxies.Select(static proxy => proxy.DisposeAsync().AsTask())).ConfigureAwait(false);
        Array.ForEach(_links, static link => link.Dispose());
    }
}
