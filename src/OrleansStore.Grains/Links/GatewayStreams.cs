using System.Collections.Concurrent;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Service.Peers;

namespace OrleansStore.Grains.Links;

/// <summary>The byte streams between this silo and other datacenters, by id. It connects the gateway grains to the links. Safe for concurrent use.</summary>
internal sealed class GatewayStreams
{
    private readonly ConcurrentDictionary<StreamId, GatewayStream> _streams = new();
    private volatile GatewayTransport? _transport;

    /// <summary>The clock that paces acknowledgements.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Starts accepting streams for this transport.</summary>
    public void Attach(GatewayTransport transport) => _transport = transport;

    /// <summary>Stops accepting streams for a transport and aborts the existing ones.</summary>
    public void Detach(GatewayTransport transport)
    {
        // Invariant: only one transport is attached at a time, and the next is attached after this method has returned.
        Diagnostics.Invariant.Check(_transport == transport, "only the attached transport can be detached");
        _transport = null;
        foreach (var stream in _streams.Values)
        {
            stream.Abort();
        }
    }

    /// <summary>Registers a stream.</summary>
    public void Add(GatewayStream stream) => _streams[stream.Id] = stream;

    /// <summary>Unregisters a stream. Later batches for it are refused.</summary>
    public void Remove(GatewayStream stream) => _streams.TryRemove(stream.Id, out _);

    /// <summary>Accepts a stream that another datacenter opens.</summary>
    public bool TryAccept(StreamId id, string from, string to, LinkClass linkClass)
    {
        if (_transport is not { } transport || to != transport.Local || transport.GatewayOf(from, linkClass) is not { } remote)
        {
            return false;
        }

        // The client for blocks starts on demand. Until it has connected, no answer could be sent.
        var isForBlocks = linkClass == LinkClass.Blocks;
        if (isForBlocks && !remote.IsConnected)
        {
            return false;
        }

        var stream = new GatewayStream(id, transport.Local, remote, this, isForBlocks);
        if (!_streams.TryAdd(id, stream))
        {
            return false;
        }

        if (transport.TryOffer(stream))
        {
            return true;
        }

        stream.Abort();
        return false;
    }

    /// <summary>Delivers a batch to its stream.</summary>
    public ValueTask<bool> ReceiveAsync(StreamBatch batch) => Find(batch.Stream, batch.From) is { } stream ? stream.ReceiveAsync(batch) : new(false);

    /// <summary>Breaks a stream that the other side has aborted.</summary>
    public void Break(StreamId id, string from) => Find(id, from)?.BreakFromOutside();

    private GatewayStream? Find(StreamId id, string from) => _streams.TryGetValue(id, out var stream) && stream.Remote == from ? stream : null;
}
