using System.Buffers;
using System.Security.Cryptography;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Bodies;

/// <summary>The bytes of a body without their framing, checked against what the request's signature says about them.</summary>
/// <param name="wire">The body; owned.</param>
/// <param name="isHashed">Whether the signature covers the bytes.</param>
internal abstract class Payload(WireReader wire, bool isHashed) : IDisposable
{
    private readonly IncrementalHash? _sha256 = isHashed ? IncrementalHash.CreateHash(HashAlgorithmName.SHA256) : null;

    /// <summary>The name and value that followed the last chunk, if any.</summary>
    public (string Name, string Value)? Trailer { get; protected set; }

    protected WireReader Wire { get; } = wire;

    /// <summary>Returns the next piece, which the caller must pass to <see cref="Hash"/>. An empty piece means that all was read and verified.</summary>
    /// <exception cref="S3Exception">The body is malformed, or is not the one that was signed.</exception>
    public abstract ValueTask<ReadOnlySequence<byte>> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Adds bytes to the signed hash. It is a step of its own, so that the caller can start other hashes first.</summary>
    public void Hash(ReadOnlySpan<byte> bytes) => _sha256?.AppendData(bytes);

    public void Dispose()
    {
        _sha256?.Dispose();
        Wire.Dispose();
    }

    protected byte[] TakeHash() => _sha256!.GetHashAndReset();
}

/// <summary>A body without framing.</summary>
/// <param name="wire">The body; owned.</param>
/// <param name="sha256">The signed hash in hexadecimal; null if the body is not signed.</param>
internal sealed class PlainPayload(WireReader wire, string? sha256) : Payload(wire, isHashed: sha256 is not null)
{
    public override async ValueTask<ReadOnlySequence<byte>> ReadAsync(CancellationToken cancellationToken)
    {
        var piece = await Wire.ReadAsync(long.MaxValue, cancellationToken);
        if (piece.IsEmpty && sha256 is not null && Convert.ToHexStringLower(TakeHash()) is var actual
            && !actual.Equals(sha256, StringComparison.OrdinalIgnoreCase))
        {
            throw S3Error.Sha256Mismatch.With($"The body has the SHA-256 {actual}, but x-amz-content-sha256 is {sha256}. Nothing was changed.");
        }

        return piece;
    }
}
