using System.Runtime.InteropServices;
using OrleansStore.Buckets.Commands;
using OrleansStore.Diagnostics;

namespace OrleansStore.Buckets.Identity;

/// <summary>An open session in a bucket, with the results that its client may still request again.</summary>
internal sealed class Session(SessionId id, WallTime lastUse, ulong answeredUpTo)
{
    // A list that has grown beyond this capacity shrinks again when most of it is unused.
    private const int KeptCapacity = 32;

    private const int SessionOverheadBytes = 256;
    private const int ResultOverheadBytes = 48;

    // Invariant: in ascending order of their sequence numbers, which are all above AnsweredUpTo.
    private List<SessionResultItem> _results = [];

    public SessionId Id => id;

    public WallTime LastUse { get; set; } = lastUse;

    /// <summary>The sequence number up to which the client has acknowledged all results.</summary>
    public ulong AnsweredUpTo { get; private set; } = answeredUpTo;

    /// <summary>The slots of all its decided requests, including the acknowledged ones.</summary>
    public SlotSet Slots { get; set; }

    /// <summary>The results in order of their sequence numbers. Valid until the next change.</summary>
    public ReadOnlySpan<SessionResultItem> Results => CollectionsMarshal.AsSpan(_results);

    /// <summary>An estimate of its memory, including its entries in the table.</summary>
    public long Bytes { get; private set; } = SessionOverheadBytes;

    /// <summary>Returns a copy with the results that concern some slots.</summary>
    public Session CopyFor(SlotSet slots)
    {
        var copy = new Session(id, LastUse, AnsweredUpTo) { Slots = Slots, _results = _results.FindAll(result => result.Slots.Overlaps(slots)) };
        copy.Bytes += copy._results.Sum(static result => (long)result.Bytes.Length + ResultOverheadBytes);
        return copy;
    }

    public SessionResultItem? FindResult(ulong sequence) => Search(sequence) is >= 0 and var index ? _results[index] : null;

    public void AddResult(SessionResultItem result)
    {
        var index = Search(result.Sequence);
        Invariant.Check(index < 0, "a request is decided once");
        _results.Insert(~index, result);
        Bytes += result.Bytes.Length + ResultOverheadBytes;
    }

    /// <summary>Raises <see cref="AnsweredUpTo"/>, and discards the results up to it.</summary>
    /// <returns>The number of discarded results.</returns>
    public int Acknowledge(ulong sequence)
    {
        if (sequence <= AnsweredUpTo)
        {
            return 0;
        }

        AnsweredUpTo = sequence;
        var index = Search(sequence);
        var count = index >= 0 ? index + 1 : ~index;
        foreach (var result in Results[..count])
        {
            Bytes -= result.Bytes.Length + ResultOverheadBytes;
        }

        _results.RemoveRange(0, count);
        if (_results.Capacity > Math.Max(KeptCapacity, 4 * _results.Count))
        {
            _results.TrimExcess();
        }

        return count;
    }

    /// <returns>The index of the result, or the complement of the index at which it belongs.</returns>
    private int Search(ulong sequence) => Results.BinarySearch(new Wanted(sequence));

    private readonly struct Wanted(ulong sequence) : IComparable<SessionResultItem>
    {
        public int CompareTo(SessionResultItem other) => sequence.CompareTo(other.Sequence);
    }
}
