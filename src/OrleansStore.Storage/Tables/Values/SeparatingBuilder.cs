using System.Runtime.InteropServices;
using OrleansStore.Storage.Tables.Format;

namespace OrleansStore.Storage.Tables.Values;

/// <summary>Adds entries and their separated values to a builder, and counts those values for the root.</summary>
/// <remarks>The entries that follow a value are held back for a while. Data blocks thus lie in runs, which a scan reads without the values.</remarks>
internal sealed class SeparatingBuilder : IDisposable
{
    private const int RunBytes = 64 << 10;

    private readonly ulong _number;
    private readonly TableBuilder _builder;
    private readonly Dictionary<ulong, ValueSource> _sources = [];
    private readonly PooledBuffer _runBytes = new();
    private readonly PooledBuffer _key = new();
    private readonly BlockBuilder _run;
    private bool _holdsBack;
    private long _heldBytes;
    private long _heldUncompressedBytes;

    public SeparatingBuilder(ulong number, TableBuilder builder) =>
        (_number, _builder, _run) = (number, builder, new BlockBuilder(_runBytes, restartInterval: int.MaxValue));

    public ValueAddress AddValue(ReadOnlySpan<byte> value, uint checksum)
    {
        var block = _builder.AddValue(value, out var savedBytes);
        _holdsBack = true;
        _heldBytes += block.Length;
        _heldUncompressedBytes += block.Length + savedBytes;
        return new ValueAddress(_number, block.Offset, block.Length, value.Length, checksum);
    }

    /// <summary>Adds an entry. If it is separated, its value has the form of <see cref="ValuePieces"/>.</summary>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, int weight, bool isSeparated)
    {
        if (isSeparated)
        {
            CountReferences(value);
        }

        if (_runBytes.Length + value.Length > RunBytes)
        {
            EndRun();
        }

        if (_holdsBack)
        {
            _run.Add(key, value, weight, isSeparated);
        }
        else
        {
            _builder.Add(key, value, weight, isSeparated);
        }
    }

    /// <summary>Adds the entries that are still held back, and returns the totals.</summary>
    public ValueTotals Finish()
    {
        EndRun();
        return new ValueTotals(_heldBytes, _heldUncompressedBytes, [.. _sources.Values.OrderBy(static source => source.Table)]);
    }

    public void Dispose()
    {
        _runBytes.Dispose();
        _key.Dispose();
    }

    private void CountReferences(ReadOnlySpan<byte> value)
    {
        for (var pieces = new ValuePieces(value); pieces.MoveNext() && pieces.Address is { } address;)
        {
            ref var source = ref CollectionsMarshal.GetValueRefOrAddDefault(_sources, address.Table, out _);
            source = new ValueSource(address.Table, source.StoredBytes + address.StoredBytes, source.Length + address.Length);
        }
    }

    private void EndRun()
    {
        _holdsBack = false;
        if (_run.Count == 0)
        {
            return;
        }

        _run.Finish();
        for (var entry = new BlockReader(_runBytes.Bytes); entry.MoveNext();)
        {
            _key.Truncate(entry.Shared);
            _key.Append(entry.Suffix);
            _builder.Add(_key.Bytes, entry.Value, entry.Weight, entry.IsSeparated);
        }

        _runBytes.Truncate(0);
    }
}
