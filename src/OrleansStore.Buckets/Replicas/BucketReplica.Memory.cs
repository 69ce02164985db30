using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Files;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Replicas;

/// <content>
/// Limits how much of the log stays in memory. Storage holds all entries until a snapshot covers them, and the state contains the applied ones. Keeping them in
/// memory until the next snapshot would double the memory cost of records.
/// </content>
public sealed partial class BucketReplica
{
    // Recent entries are kept for members that lag slightly when this replica becomes leader. The amount is a fraction of the state size, because a snapshot is
    // cheaper for a larger lag.
    private const long MinRecentLogBytes = 64 * 1024;
    private const long MaxRecentLogBytes = 4 * 1024 * 1024;
    private const int RecentLogDivisor = 16;

    private long _appliedBytesSinceTrim;

    // Set when a member needs entries that are no longer in memory and the newest snapshot does not cover them. Cleared when a snapshot completes or fails.
    private bool _isSnapshotWanted;

    // The last entry that storage was asked to drop.
    private LogIndex _storedFrom;

    /// <summary>Whether memory is short. If so, entries are not retained for unreachable members, which receive a snapshot when they return.</summary>
    public bool IsMemoryShort { get; set; }

    /// <summary>The index of a snapshot that storage cannot read. A member that needs a snapshot gets a new one.</summary>
    internal LogIndex DamagedSnapshot { get; set; }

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

    /// <summary>Whether a transaction creates a record or replaces a value with a longer one.</summary>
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

    // An increment counts only if it creates a record. The few digits it may add are ignored.
    private bool MakesLarger(Operation operation) =>
        !operation.IsDeletion && !operation.IsRead && !FileGrowth.IsUpkeep(_state.Records, operation)
        && !(_state.Records.TryGet(operation.Key, out var record) && record.ValueBytes >= operation.Value.Length);

    /// <inheritdoc/>
    RaftSnapshot? ISnapshotSource.Latest
    {
        get
        {
            if (_state.IsHollow)
            {
                return null;
            }

            if (Latest is { } latest && latest.Metadata.Index != DamagedSnapshot && latest.Metadata.Index.Next >= _core.FirstIndex
                && _refills.TrueForAll(refill => refill.From <= latest.Metadata.Index))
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
            // Keep the entries after the snapshot that a member is waiting for. Otherwise it would need another snapshot, and might never catch up.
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

    // A follower does not know the progress of the others. While all members are reachable, the leader keeps them up to date, and the recent entries are enough
    // for the next leader.
    private LogIndex FindUnneeded() =>
        _core.Role == RaftRole.Leader ? _core.HeldByAll(countSilent: !IsMemoryShort)
        : Unreachable.Count == 0 || IsMemoryShort ? _core.DurableIndex
        : LogIndex.None;
}
