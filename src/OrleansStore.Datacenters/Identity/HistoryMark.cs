using System.Buffers.Binary;

namespace OrleansStore.Datacenters.Identity;

/// <summary>A restore marker: a point in the history of a datacenter's data. It is durable there before it is sent to any other datacenter.</summary>
/// <remarks>Data restored from an earlier copy lacks the markers written since, but the other datacenters still remember them.</remarks>
/// <param name="Start">The number of the start, from 1; 0 for no mark.</param>
/// <param name="StartId">A random id of that start. Two starts from the same older copy have the same number but different ids.</param>
/// <param name="Count">A counter that increases during the start while there are writes.</param>
public readonly record struct HistoryMark(ulong Start, ulong StartId, ulong Count)
{
    /// <summary>No mark.</summary>
    public static readonly HistoryMark None;

    /// <summary>The marker that is remembered for a datacenter known to have lost data. No history contains it.</summary>
    internal static readonly HistoryMark Unreachable = new(ulong.MaxValue, ulong.MaxValue, ulong.MaxValue);

    /// <summary>Its length on disk and on the wire: start, id and count, 8 bytes each, little-endian.</summary>
    internal const int SizeBytes = 24;

    /// <summary>Whether both were made by the same start.</summary>
    public bool IsOfSameStart(HistoryMark other) => Start == other.Start && StartId == other.StartId;

    internal static HistoryMark Read(ReadOnlySpan<byte> source) => new(
        BinaryPrimitives.ReadUInt64LittleEndian(source),
        BinaryPrimitives.ReadUInt64LittleEndian(source[8..]),
        BinaryPrimitives.ReadUInt64LittleEndian(source[16..]));

    internal void WriteTo(Span<byte> target)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(target, Start);
        BinaryPrimitives.WriteUInt64LittleEndian(target[8..], StartId);
        BinaryPrimitives.WriteUInt64LittleEndian(target[16..], Count);
    }

    /// <inheritdoc/>
    public override string ToString() =>
        Start == 0 ? "none" : this == Unreachable ? "an entry that it had acknowledged" : $"start {Start} ({StartId:x16}), mark {Count}";
}
