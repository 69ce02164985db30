using Orleans.Concurrency;

namespace OrleansStore.Grains.Abstractions;

/// <summary>
/// The entry point for the clusters of other datacenters. It carries the byte streams of the links, one batch per flush. It is a stateless worker, so a call
/// is handled by the silo whose gateway received it. All keys behave alike, but a client may reach different keys through different gateways.
/// </summary>
/// <remarks>
/// <para>The content of the streams (hellos, checksummed frames and payloads) is opaque here and has its own versioning.</para> <para>Calls of one stream may
/// overtake each other, and <see cref="StreamBatch.Sequence"/> restores their order. If a call fails or returns false, the sender treats the stream like a
/// broken socket. The response timeouts only limit how long a lost call keeps its buffer, because the links' heartbeats detect a failure sooner.</para>
/// </remarks>
[Alias("orleansstore.gateway")]
public interface IPeerGatewayGrain : IGrainWithIntegerKey
{
    /// <summary>Opens a stream to this datacenter.</summary>
    /// <param name="stream">The stream id, chosen by the caller.</param>
    /// <param name="from">The caller's datacenter, to which the opposite direction is sent.</param>
    /// <param name="to">The datacenter that the caller means to reach.</param>
    /// <param name="isBulk">Whether the stream carries bulk traffic. If so, the opposite direction is also kept apart from control traffic.</param>
    /// <returns>
    /// False if the stream is refused, because this is not the intended datacenter, <paramref name="from"/> is not one of its peers, or too many streams are
    /// waiting to be accepted.
    /// </returns>
    [Alias("open")]
    [ResponseTimeout("00:00:01")]
    ValueTask<bool> OpenAsync(StreamId stream, string from, string to, bool isBulk);

    /// <param name="stream">The stream id, chosen by the caller.</param>
    /// <param name="from">The caller's datacenter, to which the opposite direction is sent.</param>
    /// <param name="to">The datacenter that the caller means to reach.</param>
    /// <returns>As <see cref="OpenAsync"/>. It is also false until the client for the opposite direction has connected.</returns>
    [Alias("open-blocks")]
    [ResponseTimeout("00:00:03")]
    ValueTask<bool> OpenBlocksAsync(StreamId stream, string from, string to);

    /// <summary>Delivers bytes of a stream from the caller's datacenter to this one.</summary>
    /// <param name="batch">The bytes and their position in the stream.</param>
    /// <returns>True once the bytes are accepted and the reader has capacity for more. False if the stream no longer exists.</returns>
    [Alias("send")]
    [ResponseTimeout("00:00:05")]
    ValueTask<bool> SendAsync([Immutable] StreamBatch batch);

    /// <summary>Delivers bytes like <see cref="SendAsync"/>, without a response. If the call is lost, the stream stalls until the links break it.</summary>
    /// <param name="batch">The bytes and their position in the stream.</param>
    [Alias("post")]
    [OneWay]
    ValueTask PostAsync([Immutable] StreamBatch batch);

    /// <summary>Aborts a stream in both directions. An unknown stream is ignored.</summary>
    /// <param name="stream">Its id.</param>
    /// <param name="from">The caller's datacenter.</param>
    [Alias("abort")]
    [OneWay]
    ValueTask AbortAsync(StreamId stream, string from);

    /// <summary>Returns the datacenters that this one knows, so that a caller whose streams are not accepted can find out why.</summary>
    /// <returns>The encoded list, which is versioned by itself. It is empty if the store of this silo has not started.</returns>
    /// <remarks>The long timeout keeps a silo that starts slowly from logging the call as expired. The caller stops waiting much earlier.</remarks>
    [Alias("roster")]
    [ResponseTimeout("00:00:30")]
    ValueTask<byte[]> GetRosterAsync();

    /// <returns>False if the silo would relay the calls of a stream, or if its store has not started.</returns>
    [Alias("holds-links")]
    [ResponseTimeout("00:00:01")]
    ValueTask<bool> HoldsLinksAsync();
}
