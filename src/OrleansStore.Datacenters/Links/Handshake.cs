using System.Buffers;
using OrleansStore.Datacenters.Identity;

namespace OrleansStore.Datacenters.Links;

/// <summary>Exchanges the first frames of a connection, one at a time. It does not consume any bytes that follow them.</summary>
internal static class Handshake
{
    /// <summary>Sends a hello.</summary>
    public static async Task SendAsync(IPeerConnection connection, Hello hello, CancellationToken cancellationToken)
    {
        FrameFormat.Write(connection.Output, FrameType.Hello, hello.Encode());
        await connection.Output.FlushAsync(cancellationToken).Stay();
    }

    /// <summary>Sends the peer the reason why the connection ends. Delivery is best effort.</summary>
    public static Task SendGoodbyeAsync(IPeerConnection connection, Goodbye goodbye, CancellationToken cancellationToken) =>
        SendLastAsync(connection, FrameType.Goodbye, goodbye.Encode(), cancellationToken);

    /// <summary>Answers a roster with the local one, and ends the connection.</summary>
    public static Task SendRosterAsync(IPeerConnection connection, Roster own, CancellationToken cancellationToken) =>
        SendLastAsync(connection, FrameType.Roster, own.Encode(), cancellationToken);

    /// <summary>Sends the local roster and returns the peer's, encoded. Fails like <see cref="ReceiveFrameAsync"/>.</summary>
    public static async Task<byte[]> RequestRosterAsync(IPeerConnection connection, Roster own, CancellationToken cancellationToken)
    {
        FrameFormat.Write(connection.Output, FrameType.Roster, own.Encode());
        await connection.Output.FlushAsync(cancellationToken).Stay();
        var (type, payload) = await ReceiveFrameAsync(connection, cancellationToken);
        return type == FrameType.Roster ? payload : throw new CorruptionException("the peer answered a roster with a hello");
    }

    /// <summary>Waits for the peer's hello. Fails like <see cref="ReceiveFrameAsync"/>.</summary>
    public static async Task<Hello> ReceiveAsync(IPeerConnection connection, CancellationToken cancellationToken)
    {
        var (type, payload) = await ReceiveFrameAsync(connection, cancellationToken);
        return type == FrameType.Hello ? Hello.Decode(payload) : throw new CorruptionException("the peer answered a hello with a roster");
    }

    /// <summary>Waits for the first frame, which is a hello or a roster.</summary>
    /// <exception cref="CorruptionException">The frame is invalid or has another type.</exception>
    /// <exception cref="PeerGoodbyeException">The peer refused the connection and gave a reason.</exception>
    /// <exception cref="IOException">The connection broke or ended.</exception>
    public static async Task<(FrameType Type, byte[] Payload)> ReceiveFrameAsync(IPeerConnection connection, CancellationToken cancellationToken)
    {
        while (true)
        {
            var read = await connection.Input.ReadAsync(cancellationToken).Stay();
            if (TryTake(read.Buffer, out var consumed, out var frame))
            {
                connection.Input.AdvanceTo(consumed);
                return frame;
            }

            connection.Input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (read.IsCompleted)
            {
                throw new IOException("the peer closed the connection before its hello");
            }
        }
    }

    private static async Task SendLastAsync(IPeerConnection connection, FrameType type, byte[] payload, CancellationToken cancellationToken)
    {
        try
        {
            FrameFormat.Write(connection.Output, type, payload);
            await connection.Output.FlushAsync(cancellationToken).Stay();
            await connection.EndAsync();

            // Closing with unread input would reset the connection and discard the frame. So the peer closes first, or the time runs out.
            while (true)
            {
                var read = await connection.Input.ReadAsync(cancellationToken).Stay();
                connection.Input.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted)
                {
                    return;
                }
            }
        }
        catch (Exception exception) when (ConnectionFailure.Is(exception))
        {
            // Nothing here depends on the delivery of this frame, and the caller closes the connection in any case.
        }
    }

    private static bool TryTake(in ReadOnlySequence<byte> buffer, out SequencePosition consumed, out (FrameType Type, byte[] Payload) frame)
    {
        (consumed, frame) = (buffer.Start, default);
        if (!FrameFormat.TryReadHeader(buffer, out var header))
        {
            return false;
        }

        if (header.Type is not (FrameType.Hello or FrameType.Goodbye or FrameType.Roster))
        {
            throw new CorruptionException($"a connection starts with a frame of type {(byte)header.Type} instead of a hello");
        }

        if (buffer.Length < header.FrameBytes)
        {
            return false;
        }

        var payload = buffer.Slice(FrameFormat.HeaderBytes, header.PayloadBytes).ToArray();
        header.Verify(payload);
        if (header.Type == FrameType.Goodbye)
        {
            throw new PeerGoodbyeException(Goodbye.Decode(payload));
        }

        (consumed, frame) = (buffer.GetPosition(header.FrameBytes), (header.Type, payload));
        return true;
    }
}
