using System.Buffers;
using System.Diagnostics;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Service.Wire;

/// <summary>Encodes and decodes a <see cref="ForwardedRequest"/>.</summary>
/// <remarks>
/// <code>
/// little-endian; v = varint (PayloadHeader)
/// request   header 18, kind 2 | correlation id v | time left v, milliseconds, 0..600,000
///           | options 1: bit 0 trace context follows, bit 1 destination follows, bit 2 splits follow (only after a split),
///             bit 3 nearby silo follows, bit 4 the read ignores other keys (both only from data level 4), others 0
///           | principal (CallerCodec) | [trace (CallerCodec)] | [destination v, 1..65,535] | [splits v, 1..16] | [nearby v, 1..65,535]
///           | body (RequestBodyCodec)
/// </code>
/// </remarks>
public static class ForwardedRequestCodec
{
    private const byte WithTrace = 1;
    private const byte WithDestination = 2;
    private const byte WithSplits = 4;
    private const byte WithNearby = 8;
    private const byte IgnoresOtherKeys = 16;

    /// <summary>Encodes a request. It goes on the connection that <see cref="LinkChoice"/> names for its length.</summary>
    /// <param name="request">The request. A page's bound is lowered to <see cref="WireLimits.MaxPageBytes"/>.</param>
    /// <param name="now">
    /// The local time. The time until the request's deadline is rounded down to whole milliseconds and clamped to [0,
    /// <see cref="WireLimits.MaxRemainingTime"/>].
    /// </param>
    /// <param name="output">Receives the payload.</param>
    /// <returns>
    /// False if the request does not fit into a payload, because its transaction exceeds <see cref="WireLimits.MaxTransactionBytes"/>. Nothing is written then.
    /// </returns>
    /// <exception cref="ArgumentException">
    /// The principal's name or authentication type exceeds <see cref="WireLimits"/> or is not valid text, or an outcome query has no request id. Nothing is
    /// written.
    /// </exception>
    public static bool TryEncode(ForwardedRequest request, MonotonicTime now, IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(output);
        var counter = default(WireWriter);
        Write(ref counter, request, now);
        if (!counter.TryReserve(output, out var writer))
        {
            return false;
        }

        Write(ref writer, request, now);
        writer.Commit(output);
        return true;
    }

    /// <summary>Decodes a request.</summary>
    /// <param name="payload">A payload of kind <see cref="WireKind.Request"/>; not kept. Keys and values of the result are slices of one copy of it.</param>
    /// <param name="now">The local time, from which the request's deadline is counted.</param>
    /// <exception cref="CorruptionException">The bytes are not the encoding of a request.</exception>
    /// <exception cref="UnknownPayloadException">Kind, format version, or a kind within the request are not known to this version.</exception>
    public static ForwardedRequest Decode(ReadOnlySpan<byte> payload, MonotonicTime now)
    {
        try
        {
            var memory = new ReadOnlyMemory<byte>(payload.ToArray());
            var reader = new WireReader(memory);
            var header = PayloadHeader.Read(ref reader, WireKind.Request);
            var correlationId = reader.Varint("correlation id");
            var milliseconds = reader.Varint("time left", 0, (ulong)WireLimits.MaxRemainingTime.TotalMilliseconds);
            var options = reader.Options("request options", WithTrace | WithDestination | WithSplits | WithNearby | IgnoresOtherKeys);
            var principal = CallerCodec.ReadPrincipal(ref reader);
            ActivityContext? trace = (options & WithTrace) != 0 ? CallerCodec.ReadTrace(ref reader) : null;
            var destination = (options & WithDestination) != 0 ? (ushort)reader.Varint("destination", 1, ushort.MaxValue) : (ushort)0;
            var splits = (byte)((options & WithSplits) == 0 ? 0 : reader.Count("splits", 1, HashRange.MaxBits));
            var nearby = new SiloId((ushort)((options & WithNearby) == 0 ? 0 : reader.Count("nearby silo", 1, ushort.MaxValue)));
            var request = RequestBodyCodec.Read(ref reader, memory, now + TimeSpan.FromMilliseconds((long)milliseconds));
            reader.Require((options & IgnoresOtherKeys) == 0 || request is ReadRequest, "request options", options);
            request = (options & IgnoresOtherKeys) == 0 ? request : (ReadRequest)request with { IgnoresOtherKeys = true };
            request = (options & (WithSplits | WithNearby)) == 0 ? request : request with { Splits = splits, Nearby = nearby };
            return new ForwardedRequest(header.Bucket, header.Epoch, correlationId, request, principal)
            {
                Trace = trace,
                Destination = new DatacenterId(destination)
            };
        }
        catch (ArgumentException e)
        {
            // The request types validate their arguments. Here a violation means a corrupt payload, not a caller's mistake.
            throw new CorruptionException($"A forwarded request is invalid: {e.Message}", e);
        }
        catch (UnknownCommandException e)
        {
            throw new UnknownPayloadException($"A forwarded request is not known to this version: {e.Message}", e);
        }
    }

    private static void Write(ref WireWriter writer, ForwardedRequest request, MonotonicTime now)
    {
        var trace = request.Trace is { } context && CallerCodec.IsValid(context) ? request.Trace : null;
        new PayloadHeader(WireKind.Request, request.Bucket, request.Epoch).Write(ref writer);
        writer.Varint(request.CorrelationId);
        writer.Varint(RemainingMilliseconds(request.Request.Deadline, now));
        writer.Byte((byte)((trace is null ? 0 : WithTrace) | (request.Destination == DatacenterId.None ? 0 : WithDestination)
            | (request.Request.Splits == 0 ? 0 : WithSplits) | (request.Request.Nearby == SiloId.None ? 0 : WithNearby)
            | (request.Request is ReadRequest { IgnoresOtherKeys: true } ? IgnoresOtherKeys : 0)));
        CallerCodec.Write(ref writer, request.Principal);
        if (trace is { } valid)
        {
            CallerCodec.Write(ref writer, valid);
        }

        if (request.Destination != DatacenterId.None)
        {
            writer.Varint(request.Destination.Value);
        }

        if (request.Request.Splits > 0)
        {
            writer.Varint(request.Request.Splits);
        }

        if (request.Request.Nearby != SiloId.None)
        {
            writer.Varint(request.Request.Nearby.Value);
        }

        RequestBodyCodec.Write(ref writer, request.Request);
    }

    private static ulong RemainingMilliseconds(MonotonicTime deadline, MonotonicTime now)
    {
        // Unsigned, because an infinite deadline minus a negative clock reading exceeds 63 bits.
        var ticks = deadline <= now ? 0 : unchecked((ulong)(deadline.Ticks - now.Ticks));
        return Math.Min(ticks, (ulong)WireLimits.MaxRemainingTime.Ticks) / TimeSpan.TicksPerMillisecond;
    }
}
