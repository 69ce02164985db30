using OrleansStore.Diagnostics;
using OrleansStore.Tables;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>Enumerates one section of adjacent tables. Each key has the value of its newest entry, and the sum of the weights of all its entries.</summary>
internal sealed class MergingCursor : ITableCursor
{
    // Invariant: in scan order, and newest first among equal keys. A sorted list beats a heap here, because the largest table mostly stays in front.
    private readonly List<SectionCursor> _cursors;
    private readonly bool _isBackground;
    private readonly bool _isDescending;

    // The number of leading cursors that are at the current key.
    private int _current;
    private bool _isUsable = true;
    private ValueReader? _values;

    // The current value, if it is separated and has been read.
    private ArraySegment<byte>? _assembled;

    /// <param name="tables">The tables.</param>
    /// <param name="start">The lowest key to return.</param>
    /// <param name="isBackground">Whether this is a merge or a scrub, which also gets the tombstones that hide entries of older tables.</param>
    /// <param name="isDescending">Whether to enumerate the keys below <paramref name="start"/> instead, highest first.</param>
    public MergingCursor(ReadOnlySpan<Table> tables, ReadOnlySpan<byte> start, bool isBackground, bool isDescending = false)
    {
        (_cursors, _isBackground, _isDescending) = (new(tables.Length), isBackground, isDescending);
        foreach (var table in tables)
        {
            if (table.Root.SectionOf(start) is { } section && !(isDescending ? section.StartsAbove(start) : section.EndsBelow(start)))
            {
                _cursors.Insert(0, new SectionCursor(table, section, start, isBackground, isDescending));
                Sink(0);
            }
        }
    }

    public ReadOnlySpan<byte> Key => _cursors[0].Key;

    public ReadOnlySpan<byte> Value => Newest.IsSeparated ? _assembled ??= Values.Assemble(Newest.Table, Newest.Value) : Newest.Value;

    /// <summary>The cursor that has the current entry in its stored form.</summary>
    public SectionCursor Newest => _cursors[0];

    public int Weight { get; private set; }

    public long Skipped { get; private set; }

    private ValueReader Values => _values ??= new ValueReader(_isBackground);

    public bool TryGetOutline(out ReadOnlySpan<byte> outline)
    {
        outline = Newest.IsSeparated ? _assembled ?? Values.Outline(Newest.Value) : [];
        return Newest.IsSeparated;
    }

    public bool MoveNext()
    {
        // A cursor that went on after a failed read would skip the entries of a block.
        Invariant.Check(_isUsable, "a cursor cannot move after a failure or its disposal");
        (_isUsable, _assembled) = (false, null);
        while (MoveToNextKey())
        {
            var isRemoved = _cursors[0].Weight < 0;
            if (!isRemoved || (_isBackground && Weight != 0))
            {
                Invariant.Check(isRemoved == Weight < 0, "the creations and removals of a key must alternate");
                _cursors[0].LoadValue();
                break;
            }

            Skipped++;
        }

        _isUsable = true;
        return _current > 0;
    }

    public void Dispose()
    {
        _isUsable = false;
        _cursors.ForEach(static cursor => cursor.Dispose());
        _cursors.Clear();
        _values?.Dispose();
    }

    private bool Precedes(SectionCursor left, SectionCursor right) =>
        left.Key.SequenceCompareTo(right.Key) is var order && order != 0 ? (order < 0) != _isDescending : left.Mark > right.Mark;

    private bool MoveToNextKey()
    {
        while (_current > 0)
        {
            Advance(--_current);
        }

        Weight = 0;
        while (_current < _cursors.Count && (_current == 0 || _cursors[_current].Key.SequenceEqual(Key)))
        {
            if (_cursors[_current].IsStarted)
            {
                Weight += _cursors[_current++].Weight;
            }
            else
            {
                Advance(_current);
            }
        }

        return _current > 0;
    }

    private void Advance(int position)
    {
        if (_cursors[position].MoveNext())
        {
            Sink(position);
        }
        else
        {
            _cursors[position].Dispose();
            _cursors.RemoveAt(position);
        }
    }

    private void Sink(int position)
    {
        for (var next = position + 1; next < _cursors.Count && Precedes(_cursors[next], _cursors[next - 1]); next++)
        {
            (_cursors[next - 1], _cursors[next]) = (_cursors[next], _cursors[next - 1]);
        }
    }
}
