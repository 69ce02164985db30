using OrleansStore.Buckets.Commands;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Replicas;

/// <content>How much of the log stays in memory. All of it is in storage until a snapshot covers it, and applied entries are in the state as well: kept in memory until the next snapshot they would
/// double what records cost.</content>
public sealed partial class BucketReplica
{
    // What is kept for a member that lags a little when this replica comes to lead: a part of the state, for by more than that a snapshot is cheaper.
    private const long MinRecentLogBytes = 64 * 1024;
    private const long MaxRecentLogBytes = 4 * 1024 * 1024;
    private const int RecentLogDivisor = 16;

    private long _appliedBytesSinceTrim;

    // A member needs entries that are no longer in memory, and the newest snapshot is older than those that are. Until one has been taken, or could not be.
    private bool _isSnapshotWanted;

    // The entry up to which storage was told to drop the log.
    private LogIndex _storedFrom;

    /// <summary>Whether memory is short. Then entries are not kept for members that are away: when they come back they are sent a snapshot.</summary>
    public bool IsMemoryShort { get; set; }

    /// <summary>Whether a message has entries that would make the state larger.</summary>
    /// <param name="message">A message of this group.</param>
    public bool BringsMore(in RaftMessage message)
    {
        foreach (ref readonly var entry in message.Entries.Span)
        {
            if (entry.Type == EntryType.Normal && !entry.Data.IsEmpty && CommandCodec.Decode(entry.Data) switch
                {
                    TransactionCommand command => MakesLarger(command.Transaction),
                    PrepareCommand prepare => MakesLarger(prepare.Part.Transaction),
                    _ => false,
                })
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a transaction puts a value where there is none, or only a shorter one.</summary>
    private bool MakesLarger(Transaction transaction)
    {
        foreach (var operation in transaction.AllOperations)
        {
            if (MakesLarger(operation))
            {
                return true;
            }
        }

        return false;
    }

    // An increment may add some digits; what counts is whether it makes a record.
    private bool MakesLarger(Operation operation) =>
        !operation.IsDeletion && !operation.IsRead && !(_state.Records.TryGet(operation.Key, out var record) && record.ValueBytes >= operation.Value.Length);

    /// <inheritdoc/>
    RaftSnapshot? ISnapshotSource.Latest
    {
        get
        {
            if (_state.IsHollow)
            {
                return null;
            }

            if (Latest is { } latest && latest.Metadata.Index.Next >= _core.FirstIndex && _refills.TrueForAll(refill => refill.From <= latest.Metadata.Index))
            {
                return latest;
            }

            _isSnapshotWanted = true;
            return null;
        }
    }

    /// <summary>Drops applied entries from memory that no member is known to need.</summary>
    private void TrimLog()
    {
        var recent = Math.Clamp(_state.RecordBytes / RecentLogDivisor, MinRecentLogBytes, MaxRecentLogBytes);
        if (_appliedBytesSinceTrim < recent || _isSnapshotWanted || IsWitness || _state.IsHollow)
        {
            // What follows the snapshot that a member waits for stays: without that it would need the next one, and never end to.
            return;
        }

        _appliedBytesSinceTrim = 0;
        var last = FindUnneeded();
        last = last < _core.AppliedIndex ? last : _core.AppliedIndex;
        if (last < _core.FirstIndex)
        {
            return;
        }

        var entries = _core.Entries(_core.FirstIndex, last).Span;
        var dropped = entries.Length;
        for (var bytes = 0L; dropped > 0 && (bytes += entries[dropped - 1].SizeBytes) <= recent;)
        {
            dropped--;
        }

        if (dropped > 0)
        {
            _core.Compact(entries[dropped - 1].Index);
        }
    }

    // A follower does not know what the others hold. While all members are reachable the leader sends them what they lack, and the next leader has the recent entries.
    private LogIndex FindUnneeded() =>
        _core.Role == RaftRole.Leader ? _core.HeldByAll(countSilent: !IsMemoryShort)
        : Unreachable.Count == 0 || IsMemoryShort ? _core.DurableIndex
        : LogIndex.None;
}
