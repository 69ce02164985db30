using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Service.Routing.Deletions;

/// <summary>The progress of a deletion by prefix. The caller keeps it as a token; the store keeps no state.</summary>
/// <remarks>
/// <code>
/// base64url of, little-endian: 1 + the doublings that had begun 1 | made at 8, Unix milliseconds | run 16 | check 8 | first bucket of the group 4
///             | next batch of each bucket of the group 4, all bits for none
/// </code>
/// The check is a hash of run, namespace and prefix: a token must not delete records outside its own prefix. The buckets are visited by
/// their numbers, and no group has both a bucket and its child. So a child is visited after its parent, whenever it is created.
/// </remarks>
internal sealed class DeletionPosition
{
    /// <summary>The size of a group between datacenters that are close to each other.</summary>
    public const int NarrowGroup = 16;

    /// <summary>The largest group. Its token has 1,415 characters, which fit into a URL.</summary>
    public const int WideGroup = 256;

    private const int CheckOffset = 25;
    private const int HeaderBytes = 37;
    private const int Done = -1;

    private readonly int[] _batches;

    private DeletionPosition(UInt128 run, int first, int[] batches) => (Run, First, _batches) = (run, first, batches);

    /// <summary>The common part of the ids of this run's commands.</summary>
    public UInt128 Run { get; }

    /// <summary>The index of the group's first bucket among the buckets of the prefix.</summary>
    public int First { get; }

    /// <summary>The number of buckets in the group; 0 when the deletion is complete.</summary>
    public int Count { get; private init; }

    /// <summary>Whether all buckets of the group are done.</summary>
    public bool IsGroupDone => !_batches.AsSpan(0, Count).ContainsAnyExcept(Done);

    /// <summary>Begins a run.</summary>
    /// <param name="id">The id of the request.</param>
    /// <param name="buckets">How many buckets the prefix lay in before any split.</param>
    /// <param name="groupSize">How many buckets are emptied at a time.</param>
    public static DeletionPosition Begin(string id, int buckets, int groupSize) =>
        new(BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(Encoding.ASCII.GetBytes(id))), 0, new int[groupSize])
        {
            Count = Math.Min(groupSize, buckets)
        };

    /// <summary>Reads a token.</summary>
    /// <param name="text">The token.</param>
    /// <param name="request">The request that it comes with.</param>
    /// <param name="buckets">How many buckets the prefix lay in before any split.</param>
    /// <param name="madeAt">The time at which the token was issued.</param>
    /// <param name="doublings">The doublings that had begun by then.</param>
    /// <exception cref="StoreException">The token is invalid or belongs to another prefix.</exception>
    public static DeletionPosition Decode(string text, PrefixDeletion request, int buckets, out WallTime madeAt, out int doublings)
    {
        var bytes = Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : [];
        if (bytes.Length > HeaderBytes && bytes.Length <= HeaderBytes + (WideGroup * sizeof(int)) && (bytes.Length - HeaderBytes) % sizeof(int) == 0
            && (doublings = bytes[0] - 1) is >= 0 and <= HashRange.MaxBits)
        {
            var run = BinaryPrimitives.ReadUInt128LittleEndian(bytes.AsSpan(9));
            var first = BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(HeaderBytes - sizeof(int)));
            var count = (bytes.Length - HeaderBytes) / sizeof(int);
            madeAt = new WallTime(BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(1)));
            if (bytes.AsSpan(CheckOffset, sizeof(ulong)).SequenceEqual(Check(run, request)) && first >= 0 && first <= (buckets << doublings) - count)
            {
                var batches = new int[count];
                for (var i = 0; i < count; i++)
                {
                    batches[i] = Math.Max(Done, BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(HeaderBytes + (i * sizeof(int)))));
                }

                return new DeletionPosition(run, first, batches) { Count = count };
            }
        }

        throw new StoreException(ErrorCode.BadRequest, "The cursor belongs to another deletion. Send it with the same prefix.");
    }

    /// <summary>Encodes the continuation token.</summary>
    public string Encode(PrefixDeletion request, WallTime now, int doublings)
    {
        var bytes = new byte[HeaderBytes + (Count * sizeof(int))];
        bytes[0] = (byte)(1 + doublings);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), now.UnixMilliseconds);
        BinaryPrimitives.WriteUInt128LittleEndian(bytes.AsSpan(9), Run);
        Check(Run, request).CopyTo(bytes.AsSpan(CheckOffset));
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(HeaderBytes - sizeof(int)), First);
        for (var i = 0; i < Count; i++)
        {
            BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(HeaderBytes + (i * sizeof(int))), _batches[i]);
        }

        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>The id of the next command for a bucket; null if the bucket is done.</summary>
    /// <param name="member">The index of the bucket in the group.</param>
    /// <param name="batch">How many commands there were before.</param>
    public RequestId? NextOf(int member, out int batch)
    {
        batch = _batches[member];
        return batch == Done ? null : RequestId.ForKey($"delete-{Run:x32}-{batch}");
    }

    /// <summary>Notes that the command was answered.</summary>
    /// <param name="member">The index of the bucket in the group.</param>
    /// <param name="hasMore">Whether the bucket has more records to remove.</param>
    public void Advance(int member, bool hasMore) => _batches[member] = hasMore ? _batches[member] + 1 : Done;

    /// <summary>The position at the beginning of the next group.</summary>
    public DeletionPosition NextGroup(int buckets, int groupSize) =>
        new(Run, First + Count, new int[groupSize]) { Count = Math.Min(Math.Min(groupSize, First + Count), buckets - First - Count) };

    private static ReadOnlySpan<byte> Check(UInt128 run, PrefixDeletion request)
    {
        var bytes = new byte[16 + sizeof(uint) + request.Prefix.Length];
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, run);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(16), request.Namespace.Value);
        request.Prefix.Span.CopyTo(bytes.AsSpan(16 + sizeof(uint)));
        return SHA256.HashData(bytes).AsSpan(0, sizeof(ulong));
    }
}
