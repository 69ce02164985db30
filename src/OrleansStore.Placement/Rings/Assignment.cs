using System.Numerics;
using OrleansStore.Diagnostics;

namespace OrleansStore.Placement.Rings;

/// <summary>
/// The holders of each bucket during the transition from one placement goal to the next. Datacenters are slots in [0, 64), and sets of datacenters are bit
/// masks.
/// </summary>
/// <remarks>
/// The same problem is solved twice. The first pass assigns primaries: one holder per bucket, preferably one that already has a replica. The second pass
/// assigns replicas: several holders per bucket, which must include the primary.
/// </remarks>
internal sealed class Assignment
{
    private readonly ulong[] _held;
    private readonly ulong[] _original;
    private readonly ulong[] _preferred;
    private readonly ulong[] _fixed;
    private readonly int[] _counts;
    private readonly int[] _originalCounts;

    /// <summary>Starts from the current holders and the fixed holders. The arrays are retained but not modified.</summary>
    /// <param name="original">The current holders of each bucket.</param>
    /// <param name="preferred">The slots to prefer for each bucket when the number of moves is equal.</param>
    /// <param name="fixedHolders">The slots that must hold each bucket.</param>
    /// <param name="quotas">The number of buckets that each slot should hold.</param>
    public Assignment(ulong[] original, ulong[] preferred, ulong[] fixedHolders, Quotas quotas)
    {
        _original = original;
        _preferred = preferred;
        _fixed = fixedHolders;
        Quotas = quotas;
        Everyone = ulong.MaxValue >> (64 - quotas.Wanted.Length);
        _originalCounts = Count(original, quotas.Wanted.Length);
        _held = [.. original.Select((holders, bucket) => holders | fixedHolders[bucket])];
        _counts = Count(_held, quotas.Wanted.Length);
    }

    /// <summary>The number of buckets that each slot should hold.</summary>
    public Quotas Quotas { get; }

    /// <summary>All slots.</summary>
    public ulong Everyone { get; }

    /// <summary>The holders of each bucket.</summary>
    public ulong[] Held => _held;

    /// <summary>The number of buckets that each slot holds.</summary>
    public ReadOnlySpan<int> Counts => _counts;

    /// <summary>The number of slots.</summary>
    public int Slots => _counts.Length;

    /// <summary>Returns the initial holders of a bucket.</summary>
    public ulong Original(int bucket) => _original[bucket];

    /// <summary>Returns the slots to prefer for a bucket when the number of moves is equal.</summary>
    public ulong Preferred(int bucket) => _preferred[bucket];

    /// <summary>Returns the holders that may give up a bucket.</summary>
    public ulong Givers(int bucket) => _held[bucket] & ~_fixed[bucket];

    /// <summary>Returns the slots that do not hold a bucket.</summary>
    public ulong Takers(int bucket) => Everyone & ~_held[bucket];

    /// <summary>Returns the number of buckets that a slot holds beyond its target; negative if it holds too few.</summary>
    public int Surplus(int slot) => _counts[slot] - Quotas.Wanted[slot];

    /// <summary>Adds a slot to the holders of a bucket.</summary>
    public void Add(int bucket, int slot)
    {
        Invariant.Check((Takers(bucket) & (1UL << slot)) != 0, $"bucket {bucket} cannot be taken by slot {slot}");
        _held[bucket] |= 1UL << slot;
        _counts[slot]++;
    }

    /// <summary>Removes a slot from the holders of a bucket.</summary>
    public void Remove(int bucket, int slot)
    {
        Invariant.Check((Givers(bucket) & (1UL << slot)) != 0, $"bucket {bucket} cannot be given by slot {slot}");
        _held[bucket] &= ~(1UL << slot);
        _counts[slot]--;
    }

    /// <summary>Moves a bucket from one slot to another.</summary>
    public void Replace(int bucket, int from, int to)
    {
        Remove(bucket, from);
        Add(bucket, to);
    }

    /// <summary>
    /// Whether every slot has reached its target with no wasted moves, and only by moves to preferred slots. This is sufficient for optimality, but not
    /// necessary.
    /// </summary>
    public bool IsSurelyCheapest()
    {
        var fewestMoves = 0;
        for (var slot = 0; slot < Slots; slot++)
        {
            if (Surplus(slot) != 0)
            {
                return false;
            }

            fewestMoves += Math.Max(0, _counts[slot] - _originalCounts[slot]);
        }

        var moves = 0;
        for (var bucket = 0; bucket < _held.Length; bucket++)
        {
            var taken = _held[bucket] & ~_original[bucket];
            if ((taken & ~_preferred[bucket]) != 0)
            {
                return false;
            }

            moves += BitOperations.PopCount(taken);
        }

        return moves == fewestMoves;
    }

    /// <summary>Counts, for each slot, the masks that contain it.</summary>
    public static int[] Count(ulong[] masks, int slots)
    {
        var counts = new int[slots];
        foreach (var mask in masks)
        {
            for (var rest = mask; rest != 0; rest &= rest - 1)
            {
                counts[BitOperations.TrailingZeroCount(rest)]++;
            }
        }

        return counts;
    }
}
