using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Links;

/// <summary>Makes the grain calls that carry one direction of a <see cref="GatewayStream"/>.</summary>
internal interface IStreamCarrier
{
    /// <summary>The name of the other end, as it appears in the batches that it sends.</summary>
    string Remote { get; }

    /// <summary>Sends a batch, and returns false if the other end does not know its stream.</summary>
    /// <remarks>It fails with the exceptions that <see cref="RemoteGateway.IsFailure"/> recognizes.</remarks>
    ValueTask<bool> SendAsync(StreamBatch batch);

    /// <summary>Sends a batch without an acknowledgement, or returns false if the carrier cannot do that.</summary>
    /// <remarks>It fails like <see cref="SendAsync"/>.</remarks>
    bool TryPost(StreamBatch batch) => false;

    /// <summary>Notifies the other end that a stream is broken. This is best effort and does not wait.</summary>
    void Abort(StreamId stream, string from);
}
