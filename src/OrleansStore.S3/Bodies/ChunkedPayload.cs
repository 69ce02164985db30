using System.Buffers;
using System.Globalization;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Signatures;

namespace OrleansStore.S3.Bodies;

/// <summary>A body in the encoding <c>aws-chunked</c>.</summary>
/// <remarks>
/// <code>
/// HEX-SIZE[;chunk-signature=SIGNATURE] CRLF BYTES CRLF    for each chunk
/// 0[;chunk-signature=SIGNATURE] CRLF
/// [x-amz-checksum-NAME:VALUE CRLF]
/// [x-amz-trailer-signature:SIGNATURE CRLF]
/// CRLF
/// </code>
/// The bytes of a chunk are passed on before its signature is verified. That is safe because nothing is committed before the end of the body.
/// </remarks>
/// <param name="wire">The body; owned.</param>
/// <param name="signatures">Verifies the chunks; null if they are not signed.</param>
/// <param name="hasTrailer">Whether a trailer may follow the chunks.</param>
internal sealed class ChunkedPayload(WireReader wire, ChunkSignatures? signatures, bool hasTrailer) : Payload(wire, isHashed: signatures is not null)
{
    private const string SignatureExtension = "chunk-signature=";
    private const int MaxTrailerLines = 8;

    private long _chunkLeft;

    // The signature of the current chunk, which is empty if chunks are not signed; null before the first chunk.
    private string? _signature;

    public override async ValueTask<ReadOnlySequence<byte>> ReadAsync(CancellationToken cancellationToken)
    {
        if (_chunkLeft == 0)
        {
            if (_signature is not null)
            {
                if (await Wire.ReadLineAsync(cancellationToken) is not "")
                {
                    throw Malformed("a chunk does not end where its size says");
                }

                signatures?.VerifyChunk(TakeHash(), _signature);
            }

            (_chunkLeft, _signature) = ParseHeader(await Wire.ReadLineAsync(cancellationToken) ?? throw Malformed("it ends before the chunk of size 0"));
            if (_chunkLeft == 0)
            {
                signatures?.VerifyChunk(TakeHash(), _signature);
                await ReadTrailerAsync(cancellationToken);
                return ReadOnlySequence<byte>.Empty;
            }
        }

        var piece = await Wire.ReadAsync(_chunkLeft, cancellationToken);
        _chunkLeft -= piece.Length;
        return piece.IsEmpty ? throw Malformed("it ends inside a chunk") : piece;
    }

    private static S3Exception Malformed(string reason) =>
        S3Error.IncompleteBody.With($"The body is not in aws-chunked encoding: {reason}. Nothing was changed.");

    private (long Size, string Signature) ParseHeader(string line)
    {
        var parts = line.Split(';', 2);
        if (!long.TryParse(parts[0], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var size) || size < 0)
        {
            throw Malformed("a chunk does not start with its size");
        }

        return signatures is null ? (size, "")
            : parts is [_, var extension] && extension.StartsWith(SignatureExtension, StringComparison.Ordinal) ? (size, extension[SignatureExtension.Length..])
            : throw Malformed("a chunk has no signature");
    }

    // Empty lines are skipped, because MinIO's SDKs send one before the signature.
    private async ValueTask ReadTrailerAsync(CancellationToken cancellationToken)
    {
        string? signature = null;
        for (var count = 1; await Wire.ReadLineAsync(cancellationToken) is { } line; count++)
        {
            switch (line.Split(':', 2, StringSplitOptions.TrimEntries))
            {
                case [""] when count <= MaxTrailerLines:
                    break;
                case ["x-amz-trailer-signature", var value] when signature is null:
                    signature = value;
                    break;
                case [var name, var value] when hasTrailer && Trailer is null:
                    Trailer = (name.ToLowerInvariant(), value);
                    break;
                default:
                    throw S3Error.MalformedTrailer.With("Only one announced checksum and its signature may follow the last chunk. Nothing was changed.");
            }
        }

        if (hasTrailer)
        {
            signatures?.VerifyTrailer(Trailer is { } trailer ? $"{trailer.Name}:{trailer.Value}\n" : "", signature ?? "");
        }
    }
}
