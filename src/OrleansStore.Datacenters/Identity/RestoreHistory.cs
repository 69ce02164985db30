using System.Buffers.Binary;
using System.Collections.Immutable;
using OrleansStore.Diagnostics;
using OrleansStore.Placement;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// The starts of a datacenter on its data, and the restore markers that it remembers of the other datacenters. It is stored in the file <c>history.bin</c> of a
/// data folder, or in a database's home row. Immutable.
/// </summary>
/// <remarks>
/// It is separate from the formation record, so that older releases can still read that record.
/// Little-endian.
/// <code>
/// offset size
///      0    4  "OSHS"
///      4    2  format version, 1
///      6    1  flags: bit 0: outdated, bit 1: closed
///      7    1  0, reserved
///      8    4  length of the whole in bytes, checksum included
///     12    8  incarnation of the data
///     20    8  number of the first start below
///     28    2  number of starts, at least 1
///     30    2  number of remembered marks
///     32       starts, oldest first, each: id (8), count (8)
///              remembered marks, each: datacenter (2), incarnation (8), start (8), id (8), count (8)
///   last    4  CRC32C of everything before
/// </code>
/// </remarks>
internal sealed class RestoreHistory
{
    public const string FileName = "history.bin";

    /// <summary>The size limit for reading the file.</summary>
    public const int MaxBytes = 1 << 16;

    /// <summary>The number of starts that are kept. A marker from an earlier start cannot be checked and is assumed to be contained.</summary>
    public const int MaxStarts = 256;

    private const ushort FormatVersion = 1;
    private const int HeaderBytes = 32;
    private const int StartBytes = 16;
    private const int RememberedBytes = 10 + HistoryMark.SizeBytes;
    private const byte OutdatedFlag = 1;
    private const byte ClosedFlag = 2;

    // Invariant: not empty; the numbers are consecutive.
    private readonly ImmutableArray<HistoryMark> _starts;
    private readonly byte _flags;

    private RestoreHistory(ulong incarnation, ImmutableArray<HistoryMark> starts, ImmutableArray<RememberedMarker> remembered, byte flags)
    {
        (Incarnation, _starts, Remembered, _flags) = (incarnation, starts, remembered, flags);
    }

    private static ReadOnlySpan<byte> Magic => "OSHS"u8;

    /// <summary>The incarnation of the data.</summary>
    public ulong Incarnation { get; }

    /// <summary>The last restore marker received from each other datacenter, by ascending datacenter.</summary>
    public ImmutableArray<RememberedMarker> Remembered { get; }

    /// <summary>Whether the data are known to have been restored from an earlier state.</summary>
    public bool IsOutdated => (_flags & OutdatedFlag) != 0;

    /// <summary>
    /// Whether the data were closed cleanly, so that nothing was written after this history. Only databases set this flag, because a copy of a database
    /// contains all earlier commits.
    /// </summary>
    public bool IsClosed => (_flags & ClosedFlag) != 0;

    /// <summary>The last mark.</summary>
    public HistoryMark Last => _starts[^1];

    /// <summary>Creates the history for data that are new or were written by a release that kept none.</summary>
    public static RestoreHistory Create(ulong incarnation, ulong startId) => new(incarnation, [new HistoryMark(1, startId, 0)], [], flags: 0);

    /// <summary>Begins another start.</summary>
    public RestoreHistory Begin(ulong startId)
    {
        var starts = _starts.Length == MaxStarts ? _starts.RemoveAt(0) : _starts;
        return new RestoreHistory(Incarnation, starts.Add(new HistoryMark(Last.Start + 1, startId, 0)), Remembered, flags: 0);
    }

    /// <summary>Adds a restore marker to the current start.</summary>
    public RestoreHistory Advance() => new(Incarnation, _starts.SetItem(_starts.Length - 1, Last with { Count = Last.Count + 1 }), Remembered, _flags);

    /// <summary>Records that the data were restored from an earlier state.</summary>
    public RestoreHistory ToOutdated() => new(Incarnation, _starts, Remembered, OutdatedFlag);

    /// <summary>Clears the flags and forgets the marks of the other datacenters, whose data may have been restored as well.</summary>
    public RestoreHistory ToAccepted() => new(Incarnation, _starts, [], flags: 0);

    /// <summary>Notes that the data are closed.</summary>
    public RestoreHistory ToClosed() => new(Incarnation, _starts, Remembered, (byte)(_flags | ClosedFlag));

    /// <summary>Remembers the restore marker of another datacenter, replacing any marker of this or an earlier incarnation of it.</summary>
    public RestoreHistory Remember(RememberedMarker mark) =>
        new(Incarnation, _starts, [.. Remembered.Where(other => other.Datacenter != mark.Datacenter).Append(mark).OrderBy(each => each.Datacenter)], _flags);

    /// <summary>Drops the marks of datacenters that have left the store. Without this, the history would grow without limit.</summary>
    public RestoreHistory WithoutRemoved(Topology topology) =>
        new(Incarnation, _starts, Remembered.RemoveAll(mark => mark.Datacenter <= topology.LastDatacenter && topology.FindSilo(mark.Datacenter) is null),
            _flags);

    /// <summary>Returns the remembered marker of an incarnation, or <see cref="HistoryMark.None"/>.</summary>
    public HistoryMark MarkerOf(DatacenterId datacenter, ulong incarnation) =>
        Remembered.FirstOrDefault(mark => mark.Datacenter == datacenter && mark.Incarnation == incarnation).Mark;

    /// <summary>Returns whether this history contains a marker. A peer that remembers a marker that is not contained has seen a later state.</summary>
    public bool Holds(HistoryMark mark)
    {
        if (mark.Start < _starts[0].Start)
        {
            return true;
        }

        var index = mark.Start - _starts[0].Start;
        return index < (ulong)_starts.Length && _starts[(int)index] is var start && start.StartId == mark.StartId && start.Count >= mark.Count;
    }

    public byte[] Encode()
    {
        var bytes = new byte[HeaderBytes + (StartBytes * _starts.Length) + (RememberedBytes * Remembered.Length) + FormationFrame.ChecksumBytes];
        var target = bytes.AsSpan();
        target[6] = _flags;
        BinaryPrimitives.WriteUInt64LittleEndian(target[12..], Incarnation);
        BinaryPrimitives.WriteUInt64LittleEndian(target[20..], _starts[0].Start);
        BinaryPrimitives.WriteUInt16LittleEndian(target[28..], (ushort)_starts.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(target[30..], (ushort)Remembered.Length);
        target = target[HeaderBytes..];
        foreach (var start in _starts)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(target, start.StartId);
            BinaryPrimitives.WriteUInt64LittleEndian(target[8..], start.Count);
            target = target[StartBytes..];
        }

        foreach (var (datacenter, incarnation, mark) in Remembered)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(target, datacenter.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(target[2..], incarnation);
            mark.WriteTo(target[10..]);
            target = target[RememberedBytes..];
        }

        Invariant.Check(target.Length == FormationFrame.ChecksumBytes, $"{target.Length} bytes are left for the checksum");
        FormationFrame.Seal(bytes, Magic, FormatVersion);
        return bytes;
    }

    /// <exception cref="CorruptionException">The bytes are damaged.</exception>
    /// <exception cref="StoreException">Their format is newer.</exception>
    public static RestoreHistory Decode(string path, ReadOnlySpan<byte> source)
    {
        var version = FormationFrame.Check(path, source, Magic, HeaderBytes, "a history");
        if (version != FormatVersion)
        {
            throw new StoreException(ErrorCode.UnsupportedFormat, $"{path} has format version {version}; this release reads version {FormatVersion}.");
        }

        var (starts, remembered) = (BinaryPrimitives.ReadUInt16LittleEndian(source[28..]), BinaryPrimitives.ReadUInt16LittleEndian(source[30..]));
        if (starts == 0 || source[6] > (OutdatedFlag | ClosedFlag)
            || source.Length != HeaderBytes + (StartBytes * starts) + (RememberedBytes * remembered) + FormationFrame.ChecksumBytes)
        {
            throw new CorruptionException(
                $"{path} has a valid checksum, but its content is not valid in format {FormatVersion}: " +
                $"flags {source[6]}, {starts} starts, {remembered} restore markers in {source.Length} bytes");
        }

        var first = BinaryPrimitives.ReadUInt64LittleEndian(source[20..]);
        var rest = source[HeaderBytes..];
        return new RestoreHistory(
            BinaryPrimitives.ReadUInt64LittleEndian(source[12..]), ReadStarts(rest, first, starts),
            ReadRemembered(rest[(StartBytes * starts)..], remembered), source[6]);
    }

    private static ImmutableArray<HistoryMark> ReadStarts(ReadOnlySpan<byte> source, ulong first, int count)
    {
        var starts = ImmutableArray.CreateBuilder<HistoryMark>(count);
        for (; starts.Count < count; source = source[StartBytes..])
        {
            starts.Add(new HistoryMark(
                first + (ulong)starts.Count, BinaryPrimitives.ReadUInt64LittleEndian(source), BinaryPrimitives.ReadUInt64LittleEndian(source[8..])));
        }

        return starts.MoveToImmutable();
    }

    private static ImmutableArray<RememberedMarker> ReadRemembered(ReadOnlySpan<byte> source, int count)
    {
        var remembered = ImmutableArray.CreateBuilder<RememberedMarker>(count);
        for (; remembered.Count < count; source = source[RememberedBytes..])
        {
            remembered.Add(new RememberedMarker(
                new DatacenterId(BinaryPrimitives.ReadUInt16LittleEndian(source)),
                BinaryPrimitives.ReadUInt64LittleEndian(source[2..]),
                HistoryMark.Read(source[10..])));
        }

        return remembered.MoveToImmutable();
    }
}
