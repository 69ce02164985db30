using System.Buffers.Binary;
using System.IO.Hashing;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Map;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Snapshots;

/// <summary>Encodes a view piece by piece, as the reader of the bytes asks for them. It holds no buffer of its own beyond a header.</summary>
/// <remarks>An encoder is used by one thread, which need not be the thread that applies commands.</remarks>
public sealed class StateEncoder
{
    private readonly BucketView _view;
    private readonly byte[] _small = new byte[StateFormat.HeaderBytes];
    private readonly XxHash64 _hash = new();
    private readonly bool _isResidentOnly;
    private readonly IEnumerator<byte[]> _records;
    private readonly IEnumerator<byte[]> _keys;
    private TreeCursor<PartById> _parts;
    private HistoryCursor _history;
    private int _settingsWritten;
    private int _sessionsWritten;
    private int _resultsWritten;

    // The pending output: first the small buffer, then the item.
    private StateSection _section = StateSection.Header;
    private int _smallStart;
    private int _smallEnd;
    private ReadOnlyMemory<byte> _item;
    private ReadOnlyMemory<byte> _secondItem;

    /// <summary>Creates an encoder.</summary>
    /// <param name="view">The view to encode.</param>
    public StateEncoder(BucketView view)
        : this(view, isResidentOnly: false)
    {
    }

    /// <param name="view">The view to encode.</param>
    /// <param name="isResidentOnly">Whether to leave out what belongs in tables. The rest is still a valid state.</param>
    internal StateEncoder(BucketView view, bool isResidentOnly)
    {
        ArgumentNullException.ThrowIfNull(view);
        (_view, _isResidentOnly) = (view, isResidentOnly);
        var records = isResidentOnly ? view.Records.Range(new KeyRange(NamespaceId.System, default, default)) : view.Records.After(null);
        _records = records.Select(static record => record.Item).GetEnumerator();
        _keys = (isResidentOnly ? [] : view.Keys.ByText.From([])).GetEnumerator();
        _parts = view.Parts.Seek([]);
        _history = isResidentOnly ? default : view.History.Start();
        EncodeHeader();
    }

    /// <summary>Whether all bytes were written.</summary>
    public bool IsCompleted => _section == StateSection.End;

    /// <summary>The hash at the end of the encoding; equal for equal states.</summary>
    /// <exception cref="InvalidOperationException">Not all bytes were written.</exception>
    public ulong Hash => IsCompleted ? _hash.GetCurrentHashAsUInt64() : throw new InvalidOperationException("The state has not been encoded completely yet.");

    /// <summary>Writes the next bytes.</summary>
    /// <param name="destination">The buffer to write to. It is filled completely unless the encoding ends.</param>
    /// <returns>The number of bytes written. It is 0 only if <paramref name="destination"/> is empty or the encoding had already ended.</returns>
    public int Write(Span<byte> destination)
    {
        var written = 0;
        while (written < destination.Length && !IsCompleted)
        {
            var next = _smallStart < _smallEnd ? _small.AsSpan(_smallStart, _smallEnd - _smallStart) : _item.Span;
            next = next[..Math.Min(next.Length, destination.Length - written)];
            next.CopyTo(destination[written..]);
            written += next.Length;
            Consume(next);
        }

        return written;
    }

    /// <summary>Returns the length of the whole encoding of a view. It reads no table.</summary>
    internal static long Measure(BucketView view)
    {
        var totals = view.Totals;
        var length = totals.Records.Bytes + totals.KeyBytes + (StateFormat.ItemHeaderBytes * ((long)totals.Records.Count + totals.Keys))
            + totals.EventBytes + ((long)(StateFormat.EventHeaderBytesAt(view.FeatureLevel) - ChangeEvent.OverheadBytes) * totals.Events);
        Span<byte> discarded = stackalloc byte[1024];
        for (var encoder = new StateEncoder(view, isResidentOnly: true); !encoder.IsCompleted;)
        {
            length += encoder.Write(discarded);
        }

        return length;
    }

    private void Consume(ReadOnlySpan<byte> written)
    {
        if (_section != StateSection.Hash)
        {
            _hash.Append(written);
        }

        if (_smallStart < _smallEnd)
        {
            _smallStart += written.Length;
        }
        else
        {
            _item = _item[written.Length..];
        }

        if (_item.IsEmpty)
        {
            (_item, _secondItem) = (_secondItem, default);
        }

        if (_smallStart == _smallEnd && _item.IsEmpty)
        {
            Load();
        }
    }

    /// <summary>Loads the next item, or the count of the next section, as the pending output.</summary>
    private void Load()
    {
        var hasItem = _section switch
        {
            StateSection.Settings => LoadSetting(),
            StateSection.Records => _records.MoveNext() && LoadItem(_records.Current),
            StateSection.Sessions => LoadItem(_view.Sessions.Sessions, ref _sessionsWritten),
            StateSection.SessionResults => LoadItem(_view.Sessions.Results, ref _resultsWritten),
            StateSection.Keys => _keys.MoveNext() && LoadItem(_keys.Current),
            StateSection.Parts => _parts.MoveNext() && LoadItem(_parts.Current),
            StateSection.History => LoadEvent(),
            _ => false,
        };
        if (hasItem)
        {
            return;
        }

        _section = _section == StateSection.Header && StateFormat.VersionOf(_view) == StateFormat.Version
            ? StateSection.Records
            : StateFormat.Next(_section, _view.FeatureLevel);
        if (_section != StateSection.End)
        {
            SetSmall(_section switch
            {
                StateSection.Settings => StateFormat.SettingCount,
                StateSection.Records => (ulong)(_view.Records.Count - (_isResidentOnly ? _view.Totals.Records.Count : 0)),
                StateSection.Keys or StateSection.History when _isResidentOnly => 0,
                StateSection.Sessions => (ulong)_view.Sessions.Sessions.Length,
                StateSection.SessionResults => (ulong)_view.Sessions.Results.Length,
                StateSection.Keys => (ulong)_view.Totals.Keys,
                StateSection.Parts => (ulong)_view.Parts.Count,
                StateSection.History => (ulong)_view.History.Count,
                _ => _hash.GetCurrentHashAsUInt64(),
            });
        }
    }

    private bool LoadSetting() => _settingsWritten++ switch
    {
        0 => LoadItem(CommandCodec.Encode(_view.Policy.ToCommand(WallTime.Zero))),
        1 => LoadItem(CommandCodec.Encode(_view.Stateless.ToCommand(WallTime.Zero))),
        _ => false,
    };

    private bool LoadItem(byte[][] items, ref int written) => written < items.Length && LoadItem(items[written++]);

    private bool LoadItem(ReadOnlyMemory<byte> item)
    {
        _item = item;
        BinaryPrimitives.WriteUInt32LittleEndian(_small, (uint)_item.Length);
        (_smallStart, _smallEnd) = (0, StateFormat.ItemHeaderBytes);
        return true;
    }

    private bool LoadEvent()
    {
        if (!_history.MoveNext())
        {
            return false;
        }

        var change = _history.Current;
        _item = change.Record.Bytes;
        _secondItem = change.Previous.Bytes;
        var header = StateFormat.EventHeaderBytesAt(_view.FeatureLevel);
        var writer = new SpanWriter(_small.AsSpan(0, header));
        writer.Write((uint)_item.Length);
        writer.Write((byte)change.Kind);
        writer.Write(change.Time);
        if (header > StateFormat.EventHeaderBytes)
        {
            writer.Write((uint)_secondItem.Length);
        }

        writer.Finish();
        (_smallStart, _smallEnd) = (0, header);
        return true;
    }

    private void SetSmall(ulong value)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(_small, value);
        (_smallStart, _smallEnd) = (0, sizeof(ulong));
    }

    private void EncodeHeader()
    {
        var writer = new SpanWriter(_small);
        writer.Write(StateFormat.Magic);
        writer.Write(StateFormat.VersionOf(_view));
        writer.Write(_view.FeatureLevel);
        _view.Limits.Write(ref writer);
        writer.Write(_view.AppliedTime);
        writer.Write(_view.Revision.Value);
        writer.Write((_isResidentOnly ? _view.Revision : _view.History.Compacted).Value);
        writer.Write(_view.KeysForgottenThrough);
        writer.Finish();
        (_smallStart, _smallEnd) = (0, StateFormat.HeaderBytes);
    }
}
