using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;

namespace OrleansStore.Simulation.Cluster;

/// <summary>What requests and values are recognised by.</summary>
internal static class SimMarks
{
    /// <summary>A text that most values contain, and that an encrypted disk must not.</summary>
    public static ReadOnlySpan<byte> Secret => "top secret value"u8;

    /// <summary>The prefix of the keys that local leases own.</summary>
    public static string LocalPrefix => "local-";

    public static ulong Of(RequestId id) => id.Form == RequestIdForm.None ? 0 : Hash(Encoding.ASCII.GetBytes(id.ToString()));

    /// <summary>Every value that a client puts begins with a number of its own.</summary>
    public static ulong Of(ReadOnlySpan<byte> value) => BinaryPrimitives.ReadUInt64LittleEndian(value);

    /// <summary>
    /// A value that begins with a number, of a length that differs much from one to the next, so that logs, snapshots and blocks end everywhere.
    /// </summary>
    public static byte[] ToValue(ulong number)
    {
        var bytes = new byte[8 + (int)(number * 37 % 300)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, number);
        _ = Secret.TryCopyTo(bytes.AsSpan(sizeof(ulong)));
        return bytes;
    }

    /// <summary>What tells a record from all others that its key ever had; never 0.</summary>
    public static ulong ContentOf(Revision revision, ReadOnlySpan<byte> value) => Mix(Hash(value), revision.Value) | 1;

    /// <summary>Hashes what records and entries hold, millions of times in a run: by eight bytes at a time.</summary>
    public static ulong Hash(ReadOnlySpan<byte> bytes)
    {
        var words = MemoryMarshal.Cast<byte, ulong>(bytes);
        var hash = 14695981039346656037UL ^ (ulong)bytes.Length;
        foreach (var word in words)
        {
            hash = Mix(hash, word);
        }

        foreach (var rest in bytes[(words.Length * sizeof(ulong))..])
        {
            hash = Mix(hash, rest);
        }

        return hash;
    }

    // Without the rotation differences of high bits would never reach the others. An odd factor and an exclusive or lose nothing.
    public static ulong Mix(ulong hash, ulong value) => BitOperations.RotateLeft(unchecked((hash ^ value) * 0x9E37_79B9_7F4A_7C15UL), 29);
}
