using System.Collections.Immutable;
using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Leases;
using OrleansStore.Buckets.Locks;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine.Indexes;
using OrleansStore.Indexes;

namespace OrleansStore.Buckets.StateMachine.Changes;

/// <summary>Puts and removes records, adds their events, and makes the changes that follow from them.</summary>
/// <remarks>
/// A change can cause others in the same command: the end of a lease removes its records and sends outbox messages, the removal of a lock's entry deletes its
/// checkpoint, and the removal of a file writes a trash entry. The entries of indexes follow their documents.
/// </remarks>
internal sealed class RecordWriter(
    BucketSettings settings, ChangeJournal journal, RecordTable records, OutboxReader outbox, StepEffects effects, IndexWriter indexes)
{
    // The memory of an event, its tombstone and a hidden key.
    private const int RemovalBytes = 256;

    // Every read tests every sweep, so a selection with less than this share of a command's removals does not become one.
    private const int MinSweepDivisor = 64;

    // The entries that the running command has made holders of their locks.
    private readonly List<PackedRecord> _newHolders = [];

    /// <inheritdoc cref="IndexWriter.IsExhausted"/>
    public bool IsExhausted => indexes.IsExhausted;

    private VersionWriter Versions => field ??= new VersionWriter(settings, journal, records, effects, this);

    public OperationOutcome Put(Operation put, RecordExtension extension = default) =>
        HasFileRules(put.Key.Namespace) ? Versions.Put(put) : PutOne(put, extension);

    /// <summary>Whether a put needs only the <see cref="RecordHead"/> of the record that it replaces. Documents and files have rules for its value.</summary>
    public bool NeedsOnlyHead(StoreKey key) =>
        journal.History.TakesHeads && key.Namespace == NamespaceId.Default && !IndexTable.MayConcern(key.Namespace, key.Bytes.Span);

    /// <summary>Puts a record, without regard to the versions of files.</summary>
    public OperationOutcome PutOne(Operation put, RecordExtension extension = default)
    {
        var previous = records.FindReplaced(put.Key, NeedsOnlyHead(put.Key), out var source);
        var replaces = previous.IsValid;
        var isSilent = IsSilent(put.Key, put.Value.Span);
        var revision = isSilent ? journal.Revision : journal.BeginChange();
        if (settings.FeatureLevel >= FeatureLevels.Restore && RevisionAdvance.IsAdvance(put.Key))
        {
            // Records that expired with this command keep the revision before the gap.
            revision = RevisionAdvance.Choose(revision, journal.Time);
            journal.SkipTo(revision);
        }

        var record = PackedRecord.Pack(
            put,
            create: replaces ? previous.CreateRevision : revision,
            modify: revision,
            version: replaces && !isSilent ? previous.Version + 1 : 1,
            settings.ExpiryOf(put).EndsAt(journal.Time),
            extension);
        journal.Add(ChangeKind.Put, record, previous, source, isSilent);
        records.Put(record, source is null ? default : previous);
        FollowPut(put.Key, replaces);
        UpdateIndexes(previous, record);
        MoveToTrash(previous, put);
        return replaces ? OperationOutcome.Replaced : OperationOutcome.Created;
    }

    /// <summary>Puts the old version of a name that the command is about to replace or remove. Its inline bytes may stay in the tables.</summary>
    public void PutVersion(Operation put, PackedRecord name)
    {
        var inlineBytes = FileRecordLayout.TailOf(put.Value).Length;
        if (records.SourceOf(name) is { Tables: var tables } && inlineBytes > Math.Min(PackedRecord.SmallValueBytes, tables.LoadBytes)
            && inlineBytes == FileRecordLayout.SizeOf(put.Value.Span) && !records.Reader.TryGet(put.Key, out _))
        {
            var revision = journal.BeginChange();
            records.Put(journal.AddVersion(PackedRecord.Pack(put, revision, revision, version: 1, expiresAt: null), tables));
        }
        else
        {
            PutOne(put);
        }
    }

    /// <summary>Stores a record that already has its revision, and adds its event. No other changes follow from it.</summary>
    public void Store(PackedRecord record, PackedRecord previous = default)
    {
        journal.Add(ChangeKind.Put, record, previous, records.SourceOf(previous));
        records.Put(record);
        UpdateIndexes(previous, record);
    }

    /// <summary>Stores a record of a backup, without an event.</summary>
    public void Load(PackedRecord record)
    {
        var previous = IndexTable.MayConcern(record.Namespace, record.Key.Span) ? records.Find(ByKey.Of(record.Item)) : null;
        records.Put(record);
        UpdateIndexes(previous ?? default, record);
    }

    public OperationOutcome Delete(StoreKey key, Operation? step = null)
    {
        if (HasFileRules(key.Namespace))
        {
            return Versions.Delete(key, step);
        }

        if (!records.Reader.TryGet(key, out var record))
        {
            return OperationOutcome.Missing;
        }

        Remove(record, ChangeKind.Delete, step);
        return OperationOutcome.Deleted;
    }

    public void Remove(PackedRecord record, ChangeKind kind, Operation? step = null)
    {
        if (HasFileRules(record.Namespace))
        {
            Versions.Remove(record, kind, step);
        }
        else
        {
            RemoveOne(record, kind, step);
        }
    }

    /// <summary>Removes a record, without regard to the versions of files.</summary>
    public void RemoveOne(PackedRecord record, ChangeKind kind, Operation? step = null)
    {
        var mapKey = ByKey.Of(record.Item);
        var source = records.SourceOf(record);
        records.Remove(mapKey);
        var isSilent = IsSilent(new StoreKey(record.Namespace, record.Key), record.Value.Span);
        journal.Add(kind, PackedRecord.PackTombstone(mapKey, isSilent ? journal.Revision : journal.BeginChange()), record, source, isSilent);
        FollowRemoval(record);
        UpdateIndexes(record, default);
        MoveToTrash(record, step);
    }

    public void Delete(KeyRange range) => RemoveAll(new RecordSelection(range), ChangeKind.Delete, terms: null);

    /// <summary>Removes a record that is due. The end of a local lease shares its revision with no other change, so no key has two events in it.</summary>
    public void Expire(PackedRecord due)
    {
        if (due.Namespace == NamespaceId.Indexes)
        {
            records.Remove(ByKey.Of(due.Item));
        }
        else if (due.Namespace == NamespaceId.System && LocalLease.Read(due.Value.Span) is not null && LeaseId.IsLease(new StoreKey(due.Namespace, due.Key)))
        {
            journal.CloseRevision();
            Remove(due, ChangeKind.Expired);
            journal.CloseRevision();
        }
        else
        {
            Remove(due, ChangeKind.Expired);
        }
    }

    /// <summary>Gives new holders of locks the present time. It comes last, as the command may remove them too, and a revision changes a key once.</summary>
    public void EndCommand()
    {
        foreach (var holder in _newHolders)
        {
            if (records.Reader.TryGet(holder.DetachedKey, out var entry) && entry.Version == holder.Version)
            {
                PutOne(Operation.Put(holder.DetachedKey, LockState.WithSince(entry.Value.Span, journal.Time), flags: entry.Flags));
            }
        }

        _newHolders.Clear();
        indexes.EndCommand();
    }

    private bool HasFileRules(NamespaceId space) => space.HoldsFiles && settings.FeatureLevel >= FeatureLevels.Growth;

    // A record needs a revision of at least 1, so the first change of a bucket is never silent.
    private bool IsSilent(StoreKey key, ReadOnlySpan<byte> value) =>
        settings.FeatureLevel >= FeatureLevels.Restore && journal.Revision != Revision.None && SilentRecords.Include(key, value);

    private void UpdateIndexes(PackedRecord previous, PackedRecord current)
    {
        if ((current.IsValid ? current : previous) is var record && IndexTable.MayConcern(record.Namespace, record.Key.Span) && settings.HasIndexes)
        {
            indexes.Follow(previous, current, journal.Time);
        }
    }

    private void MoveToTrash(PackedRecord ended, Operation? step)
    {
        if (ended.IsValid && ended.Namespace.BelongsToFiles && TrashRule.EntryOf(ended, step, journal.Time) is { } entry)
        {
            Put(entry);
        }
    }

    /// <summary>
    /// Sends a lease reference to a bucket that the owning bucket has just registered. A bucket that was already registered has the reference or will get it
    /// from a pending message, unless it was restored to an earlier state.
    /// </summary>
    private void FollowPut(StoreKey key, bool replaces)
    {
        if (key.Namespace == NamespaceId.System && LeaseId.IsBucket(key, out var lease, out var bucket) && !(replaces && outbox.MessagesFor(bucket).Any()))
        {
            Send(bucket, Operation.Put(LeaseReference.KeyOf(lease), default));
        }
    }

    /// <summary>Removes the dependents of a system record: the records of a lease, here and in other buckets, or the checkpoint of a lock.</summary>
    private void FollowRemoval(PackedRecord removed)
    {
        if (removed.Namespace != NamespaceId.System)
        {
            return;
        }

        var key = new StoreKey(removed.Namespace, removed.Key);
        if (removed.IsLockEntry)
        {
            Delete(LockCheckpoint.KeyOf(key));
            _newHolders.AddRange(settings.FeatureLevel >= FeatureLevels.GrantTimes ? LockQueue.FindPromoted(records.Reader, removed) : []);
        }
        else if (LeaseReference.TryRead(key.Bytes.Span, out var lease))
        {
            EndOwned(lease, terms: null);
            EndInRegisteredBuckets(lease);
        }
        else if (LeaseId.TryRead(key, out lease, out var rest) && rest.IsEmpty)
        {
            EndOwned(lease, LocalLease.Read(removed.Value.Span));
            EndInRegisteredBuckets(lease);
        }
    }

    /// <summary>Passes the end of a lease on. A bucket that only refers to the lease has registered its children, if they took records of it.</summary>
    private void EndInRegisteredBuckets(LeaseId lease)
    {
        foreach (var note in records.Reader.Range(lease.BucketsPrefix).ToArray())
        {
            Remove(note, ChangeKind.Expired);
            _ = LeaseId.IsBucket(new StoreKey(note.Namespace, note.Key), out _, out var bucket);
            Send(bucket, Operation.Delete(LeaseReference.KeyOf(lease)));
        }
    }

    /// <summary>Deletes or releases the records of a lease that has ended.</summary>
    /// <param name="lease">The lease.</param>
    /// <param name="terms">Its terms if it is a local lease.</param>
    private void EndOwned(LeaseId lease, LocalLease? terms)
    {
        // Etcd and Consul promise that a lease ends at one revision, and they can grant its id again.
        if (terms is null && settings.BoundsWork && FindFirstDocuments(lease) is { } first)
        {
            first.ForEach(owned => Remove(records.Complete(owned), ChangeKind.Expired));

            // The reference has no event, because this revision may already have one for its key.
            var revision = journal.BeginChange();
            records.Put(PackedRecord.Pack(Operation.Put(LeaseReference.KeyOf(lease), default), revision, revision, version: 1, journal.Time));
        }
        else
        {
            RemoveAll(new RecordSelection(default, lease.Owner), ChangeKind.Expired, terms);
        }
    }

    /// <summary>Returns the documents of a lease that this command can remove, or null if it can remove all.</summary>
    private List<PackedRecord>? FindFirstDocuments(LeaseId lease)
    {
        var (documents, left) = (new List<PackedRecord>(), IsExhausted ? 0L : IndexLimits.MaxStepWork);
        foreach (var owned in records.OwnedBy(lease.Owner).Where(each => indexes.IsIndexed(new StoreKey(each.Namespace, each.Key))))
        {
            if (left <= 0)
            {
                return documents;
            }

            documents.Add(owned);
            left -= indexes.WorkOfRemoval(records.Complete(owned));
        }

        return null;
    }

    /// <summary>Changes the first records of a selection one by one, and the other stored ones with a sweep, which needs no memory for each.</summary>
    private void RemoveAll(RecordSelection selection, ChangeKind kind, LocalLease? terms)
    {
        var (view, releases, sweep) = (records.View(), terms is { End: LeaseEnd.Release }, default(RecordSweep));
        foreach (var (index, record) in selection.Read(view).Index())
        {
            var isDefault = record.Namespace == NamespaceId.Default;
            if (!record.Namespace.BelongsToFiles && records.SourceOf(record) is { Tables: var tables }
                && (sweep is not null || NeedsSweep(index, releases ? record : default, journal.LoadBytesOf(tables))))
            {
                sweep ??= new RecordSweep(selection with { ReleasedAt = releases ? journal.BeginChange() : null });
                sweep.Count(record);
                journal.AddSwept(sweep, kind, record, view, tables);
                UpdateIndexes(record, releases ? record : default);
            }
            else if (isDefault && releases)
            {
                Store(record.WithoutOwner(journal.BeginChange()), record);
            }
            else
            {
                Remove(record, kind);
            }

            if (isDefault && terms is { LockDelay: { Ticks: > 0 } delay })
            {
                Delay(new StoreKey(record.Namespace, record.Key), delay);
            }
        }

        if (sweep is not null)
        {
            records.Add(sweep);
        }
    }

    /// <summary>Starts the lock-delay of a key. If the bucket has too many, it delays all keys instead, which is safe and needs no further memory.</summary>
    private void Delay(StoreKey key, TimeSpan delay)
    {
        var expiry = Expiry.After(delay);
        if (settings.FeatureLevel < FeatureLevels.Growth || records.Own.LockDelays < LockDelay.MaxRecords)
        {
            Put(Operation.Put(LockDelay.KeyOf(key), default, expiry: expiry));
        }
        else if (!records.Reader.TryGet(LockDelay.AllKeys, out var present) || present.ExpiresAt < expiry.EndsAt(journal.Time))
        {
            Put(Operation.Put(LockDelay.AllKeys, default, expiry: expiry));
        }
    }

    // A record that is released on its own brings its value into memory.
    private bool NeedsSweep(int index, PackedRecord released, int loadBytes) =>
        (journal.EventCount >= loadBytes / RemovalBytes && index >= loadBytes / RemovalBytes / MinSweepDivisor)
        || (released.IsValid && journal.LoadedBytes + released.Bytes.Length > loadBytes);

    /// <summary>
    /// Adds a message to the outbox as part of the command being applied. It cannot fail, so the code that admits the command must reserve the capacity.
    /// </summary>
    /// <param name="target">The other bucket.</param>
    /// <param name="operations">The operations, which the target applies atomically.</param>
    private void Send(BucketId target, params ImmutableArray<Operation> operations)
    {
        var last = OutboxKeys.LastSentTo(target);
        var previous = records.Reader.TryGet(last, out var record) ? ErrandMark.Read(record.Value.Span) : default;
        var mark = new ErrandMark(previous.Number + 1, journal.Time);
        Put(Operation.Put(last, mark.Encode()));
        Put(Operation.Put(OutboxKeys.Of(target, mark.Number), OutboxMessage.Encode(previous, mark, operations)));
    }
}
