using System.Numerics;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Buckets.Commands;

/// <summary>Some of the 64 slots of a growing keyspace. A slot is numbered by the top six bits of its hashes.</summary>
/// <param name="Bits">One bit for each slot.</param>
internal readonly record struct SlotSet(ulong Bits)
{
    public const int Count = 1 << NumberBits;

    private const int NumberBits = 6;

    public static SlotSet All => new(ulong.MaxValue);

    public bool IsEmpty => Bits == 0;

    public static SlotSet operator |(SlotSet left, SlotSet right) => new(left.Bits | right.Bits);

    public static SlotSet operator &(SlotSet left, SlotSet right) => new(left.Bits & right.Bits);

    public static byte NumberOf(StoreKey key) => NumberOf(key.Namespace, key.Bytes.Span);

    public static byte NumberOf(NamespaceId space, ReadOnlySpan<byte> key) => (byte)(KeyHash.Of(space, key).Value >> (64 - NumberBits));

    public static SlotSet Of(int number) => new(1UL << number);

    /// <summary>Returns the slots of the keys by which a transaction is routed.</summary>
    public static SlotSet Of(Transaction transaction)
    {
        if (transaction.Ordered is not null)
        {
            return All;
        }

        var slots = default(SlotSet);
        foreach (var guard in transaction.Guards)
        {
            slots |= Of(NumberOf(guard.Key));
        }

        foreach (var operation in transaction.AllOperations)
        {
            slots |= Of(NumberOf(operation.Key));
        }

        return slots;
    }

    /// <summary>Returns the slots that have hashes of a bucket.</summary>
    public static SlotSet Of(HashRange range) => range.Bits >= NumberBits
        ? Of((int)(range.Position >> (range.Bits - NumberBits)))
        : new(ulong.MaxValue >> (Count - (Count >> range.Bits)) << ((int)range.Position * (Count >> range.Bits)));

    public bool Overlaps(SlotSet other) => (Bits & other.Bits) != 0;

    public Enumerator GetEnumerator() => new(Bits);

    /// <summary>Lists the numbers in ascending order.</summary>
    public struct Enumerator(ulong bits)
    {
        public int Current { get; private set; }

        public bool MoveNext()
        {
            Current = BitOperations.TrailingZeroCount(bits);
            bits &= unchecked(bits - 1);
            return Current < Count;
        }
    }
}
