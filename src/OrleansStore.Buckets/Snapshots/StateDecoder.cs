using System.Buffers.Binary;
using System.IO.Hashing;
using OrleansStore.Buckets.Binary;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Identity;
using OrleansStore.Buckets.Map;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Snapshots;

/// <summary>Builds a state from its encoding, which comes in pieces of any size.</summary>
/// <remarks>
/// The decoder never allocates more than one item beyond the bytes it has received, whatever lengths and counts they declare. It cannot be used after an
/// exception.
/// </remarks>
public sealed class StateDecoder
{
    private const string Subject = "A state";

    // Key items are the largest: length, time, text, fingerprint, answer with all outcomes.
    private const int MaxAnswerItemBytes = KeyItem.KeyOffset + KeyItem.MaxTextBytes + Fingerprint.Bytes + AnswerCodec.MaxBytes;

    private readonly XxHash64 _hash = new();
    private StateBuilder? _builder;
    private BucketState? _state;
    private StateSection _section = StateSection.Header;

    // The part that is being received. A section is its count, then per item a header and a body.
    private Part _part = Part.Count;
    private byte[] _buffer = new byte[StateFormat.HeaderBytes];

    // A reusable buffer for item headers, sized for the current section.
    private byte[] _itemHeader = [];
    private int _received;
    private ulong _itemsLeft;
    private ChangeKind _eventKind;
    private WallTime _eventTime;
    private int _previousLength;

    // The item before, to check the order; empty at the start of a section.
    private byte[] _previous = [];
    private Revision _previousRevision;

    private enum Part
    {
        Count = 1,
        ItemHeader = 2,
        Item = 3,
    }

    /// <summary>Whether all bytes were received.</summary>
    public bool IsCompleted => _section == StateSection.End;

    private bool HasSlots => _builder!.FeatureLevel >= FeatureLevels.RequestSlots;

    /// <summary>Takes the next bytes of the encoding.</summary>
    /// <param name="bytes">Any number of bytes. They are copied.</param>
    /// <exception cref="CorruptionException">The bytes are not the encoding of a state, or more follow after its end.</exception>
    /// <exception cref="UnknownStateFormatException">The format or the feature level is not known to this version.</exception>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (IsCompleted)
            {
                throw new CorruptionException($"{Subject} has ended, but {bytes.Length} more bytes follow.");
            }

            var taken = Math.Min(_buffer.Length - _received, bytes.Length);
            bytes[..taken].CopyTo(_buffer.AsSpan(_received));
            bytes = bytes[taken..];
            _received += taken;
            if (_received == _buffer.Length)
            {
                Take();
            }
        }
    }

    /// <summary>Returns the decoded state.</summary>
    /// <exception cref="CorruptionException">The encoding is cut short.</exception>
    public BucketState Complete() => IsCompleted ? _state! : throw new CorruptionException($"{Subject} is truncated in section {_section}.");

    /// <summary>Takes what has been decoded so far for a table. Returns null if the state must stay in memory, or has not begun.</summary>
    internal StateFlush? BeginFlush() => _builder?.BeginFlush(_previousRevision, isComplete: _state is not null);

    private void Take()
    {
        var bytes = _buffer;
        if (_section != StateSection.Hash)
        {
            _hash.Append(bytes);
        }

        switch (_section)
        {
            case StateSection.Header:
                StartSection(TakeHeader(bytes) == StateFormat.Version ? StateSection.Records : StateSection.Settings);
                break;
            case StateSection.Hash:
                TakeHash(bytes);
                _section = StateSection.End;
                break;
            default:
                TakePart(bytes);
                break;
        }
    }

    private void TakePart(byte[] bytes)
    {
        switch (_part)
        {
            case Part.Count:
                _itemsLeft = BinaryPrimitives.ReadUInt64LittleEndian(bytes);
                ExpectItem();
                break;
            case Part.ItemHeader:
                Expect(Part.Item, new byte[TakeItemHeader(bytes)]);
                break;
            default:
                TakeItem(bytes);
                _itemsLeft--;
                ExpectItem();
                break;
        }
    }

    private void ExpectItem()
    {
        if (_itemsLeft > 0)
        {
            Expect(Part.ItemHeader, _itemHeader);
            return;
        }

        if (_section == StateSection.History)
        {
            _state = _builder!.Build(_previousRevision);
        }

        StartSection(StateFormat.Next(_section, _builder!.FeatureLevel));
    }

    private void StartSection(StateSection section)
    {
        _section = section;
        _previous = [];
        _itemHeader = new byte[section == StateSection.History ? StateFormat.EventHeaderBytesAt(_builder!.FeatureLevel) : StateFormat.ItemHeaderBytes];

        // The count of a section and the hash at the end have the same size.
        Expect(Part.Count, new byte[StateFormat.CountBytes]);
    }

    private void Expect(Part part, byte[] buffer)
    {
        _part = part;
        _received = 0;
        _buffer = buffer;
    }

    private int TakeItemHeader(byte[] bytes)
    {
        var reader = new SpanReader(bytes, Subject);
        var max = _section switch
        {
            StateSection.Records or StateSection.History => PackedRecord.MaxExtendedBytes,
            StateSection.Sessions => HasSlots ? SessionItem.MaxBytes : SessionItem.MinBytes,
            StateSection.Parts => PartItem.MaxBytes,
            StateSection.Settings => CommandCodec.MaxOverheadBytes + SetLogOnlyReplicasCommand.MaxBodyBytes + VersionRules.MaxBytes,
            _ => MaxAnswerItemBytes,
        };
        var length = reader.ReadLength("item length", _section == StateSection.Sessions ? SessionItem.MinBytes : 1, max);
        reader.Require(_section != StateSection.Sessions || length is SessionItem.MinBytes or SessionItem.MaxBytes, "item length", length);
        if (_section == StateSection.History)
        {
            _eventKind = (ChangeKind)reader.ReadByte("event kind");
            reader.Require(_eventKind is >= ChangeKind.Put and <= ChangeKind.Expired, "event kind", (long)_eventKind);
            _eventTime = reader.ReadWallTime("event time");
            _previousLength = reader.Remaining > 0 ? reader.ReadLength("length of the record before", 0, max) : 0;
        }

        return length + (_section == StateSection.History ? _previousLength : 0);
    }

    private void TakeItem(byte[] bytes)
    {
        switch (_section)
        {
            case StateSection.Settings:
                TakeSetting(bytes);
                break;
            case StateSection.Records:
                var record = PackedRecord.Parse(bytes);
                RequireAscending<ByKey>(bytes);
                _builder!.AddRecord(record);
                break;
            case StateSection.Sessions:
                RequireAscending<SessionById>(bytes);
                RequireStorable(new SessionItem(bytes).LastUse);
                _builder!.AddSession(new SessionItem(bytes));
                break;
            case StateSection.SessionResults:
                TakeSessionResult(bytes);
                break;
            case StateSection.Keys:
                TakeKey(bytes);
                break;
            case StateSection.Parts:
                var part = PartItem.Parse(bytes, out var prepared);
                RequireAscending<PartById>(bytes);
                _builder!.AddPart(part, prepared);
                break;
            default:
                var change = new ChangeEvent(_eventKind, PackedRecord.Parse(_previousLength == 0 ? bytes : bytes[..^_previousLength]), _eventTime)
                {
                    Previous = _previousLength == 0 ? default : PackedRecord.Parse(bytes[^_previousLength..]),
                };
                _builder!.AddEvent(change, _previousRevision);
                _previousRevision = change.Revision;
                break;
        }

        _previous = bytes;
    }

    private void TakeSetting(byte[] bytes)
    {
        var expected = _previous.Length == 0 ? (CommandKind.SetPolicy, 2UL) : (CommandKind.SetStateless, 1UL);
        if (bytes is not [CommandCodec.FormatVersion, var kind, ..] || ((CommandKind)kind, _itemsLeft) != expected)
        {
            throw new CorruptionException($"{Subject} has an unexpected command in its settings section.");
        }

        _builder!.AddSetting(CommandCodec.Decode(bytes));
    }

    private void TakeSessionResult(byte[] bytes)
    {
        var reader = new SpanReader(bytes, "A session's result");
        _ = reader.Take(SessionResultItem.KeyBytes + Fingerprint.Bytes, "session, sequence and fingerprint");
        var answer = HasSlots ? SessionResultItem.ReadAnswer(ref reader) : AnswerCodec.Read(ref reader);
        RequireAscending<SessionResultBySequence>(bytes);
        _builder!.AddSessionResult(new SessionResultItem(bytes), answer.Revision);
    }

    private void TakeKey(byte[] bytes)
    {
        var reader = new SpanReader(bytes, "An idempotency key");
        var length = reader.ReadByte("length");
        reader.Require(length is >= 1 and <= KeyItem.MaxTextBytes, "length", length);
        _ = reader.Take(KeyItem.KeyOffset - KeyItem.TimeOffset, "time");
        var text = reader.Take(length, "text");
        text = HasSlots && KeyItem.SlotsOf(text) != SlotSet.All ? text[1..] : text;
        reader.Require(text.Length is >= 1 and <= RequestId.MaxKeyLength, "length", length);
        reader.Require(!text.ContainsAnyExceptInRange((byte)' ', (byte)'~'), "text", length);
        _ = reader.ReadUInt128("fingerprint");
        var answer = AnswerCodec.Read(ref reader);
        RequireAscending<KeyByText>(bytes);
        RequireStorable(new KeyItem(bytes).RememberedAt);
        _builder!.AddKey(new KeyItem(bytes), answer.Revision);
    }

    /// <returns>The format version.</returns>
    private ushort TakeHeader(byte[] bytes)
    {
        var reader = new SpanReader(bytes, Subject);
        var magic = reader.ReadUInt32("magic");
        reader.Require(magic == StateFormat.Magic, "magic", magic);
        var version = reader.ReadUInt16("format version");
        var level = reader.ReadUInt16("feature level");
        reader.Require(version != 0, "format version", 0);
        reader.Require(level != 0, "feature level", 0);
        if (version > StateFormat.LogOnlyVersion || level > FeatureLevels.Supported)
        {
            throw new UnknownStateFormatException(
                $"The state has format version {version} and feature level {level}, but this release supports only up to {StateFormat.LogOnlyVersion} and " +
                $"{FeatureLevels.Supported}.");
        }

        var limits = BucketLimits.Read(ref reader);
        var appliedTime = reader.ReadWallTime("applied time");
        var revision = new Revision(reader.ReadUInt64("revision"));
        _previousRevision = new Revision(reader.ReadUInt64("compacted revision"));
        _builder = new StateBuilder(limits, level, appliedTime, revision, isLogOnly: version == StateFormat.LogOnlyVersion);
        _builder.SetHorizons(_previousRevision, reader.ReadWallTime("time of forgotten keys"));
        reader.RequireEnd();
        return version;
    }

    private void TakeHash(byte[] bytes)
    {
        var expected = _hash.GetCurrentHashAsUInt64();
        var actual = BinaryPrimitives.ReadUInt64LittleEndian(bytes);
        if (actual != expected)
        {
            throw new CorruptionException($"{Subject} has the hash {actual:x16}, but its bytes give {expected:x16}.");
        }
    }

    private void RequireAscending<TKey>(byte[] item)
        where TKey : struct, IItemKey
    {
        if (_previous.Length > 0 && TKey.Of(_previous).SequenceCompareTo(TKey.Of(item)) >= 0)
        {
            throw new CorruptionException($"{Subject} has items out of order in section {_section}.");
        }
    }

    private static void RequireStorable(WallTime time)
    {
        if (!time.IsStorable)
        {
            throw new CorruptionException($"{Subject} has an invalid time: {time.UnixMilliseconds}.");
        }
    }
}
