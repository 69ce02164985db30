using System.IO.Hashing;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace OrleansStore.S3.Checksums;

/// <summary>Computes a checksum over bytes that arrive in pieces.</summary>
internal sealed class RunningChecksum(ChecksumAlgorithm algorithm) : IDisposable
{
    private readonly IncrementalHash? _hash = algorithm.Crc is null ? IncrementalHash.CreateHash(new HashAlgorithmName(algorithm.Name)) : null;
    private readonly Crc32? _crc32 = algorithm == ChecksumAlgorithm.Crc32 ? new() : null;
    private ulong _crc;

    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (_hash is not null)
        {
            _hash.AppendData(bytes);
        }
        else if (_crc32 is not null)
        {
            _crc32.Append(bytes);
        }
        else
        {
            _crc = algorithm == ChecksumAlgorithm.Crc32C ? AppendCrc32C((uint)_crc, bytes) : algorithm.Crc!.Append(_crc, bytes);
        }
    }

    public Checksum Finish() => _hash is null
        ? algorithm.ToChecksum(_crc32?.GetCurrentHashAsUInt32() ?? _crc)
        : new(algorithm, Convert.ToBase64String(_hash.GetHashAndReset()));

    public void Dispose() => _hash?.Dispose();

    // Processors have an instruction for this polynomial.
    private static uint AppendCrc32C(uint crc, ReadOnlySpan<byte> bytes)
    {
        crc = ~crc;
        foreach (var word in MemoryMarshal.Cast<byte, ulong>(bytes))
        {
            crc = BitOperations.Crc32C(crc, word);
        }

        foreach (var value in bytes[(bytes.Length & ~7)..])
        {
            crc = BitOperations.Crc32C(crc, value);
        }

        return ~crc;
    }
}
