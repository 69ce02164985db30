using System.Buffers.Binary;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Restores;
using OrleansStore.Buckets.StateMachine.Changes;
using OrleansStore.Buckets.StateMachine.Deduplication;
using OrleansStore.Buckets.StateMachine.Prepared;

namespace OrleansStore.Buckets.StateMachine.Requests;

/// <summary>Runs the steps that load the records of a backup. infra/docs/design/files.md describes the protocol.</summary>
internal sealed class BackupLoader(BucketSettings settings, ChangeJournal journal, RecordTable records, RecordWriter writer, KeyTable keys, PartTable parts)
{
    private const int MaxRemovalsPerStep = 4096;

    /// <summary>The latest restore of this bucket.</summary>
    public RestoreState LastRestore => records.Own.Restore;

    /// <summary>Whether a restore hides a namespace.</summary>
    public bool IsClosedFor(NamespaceId space) => LastRestore.IsClosed && RestoreRules.IsRestored(space);

    /// <summary>Whether a restore hides a record that a transaction uses.</summary>
    public bool IsClosedFor(Transaction transaction) => LastRestore.IsClosed && RestoreRules.UsesRestoredRecords(transaction);

    /// <summary>Whether a transaction is a step of a restore.</summary>
    public bool IsStep(Transaction transaction) => settings.FeatureLevel >= FeatureLevels.Restore && RestoreStep.IsStep(transaction);

    public WriteResult Run(RestoreStep step)
    {
        var outcome = RestoreRules.FindEarlyOutcome(LastRestore, step) ?? step switch
        {
            { Action: RestoreAction.Begin, Argument.Length: sizeof(ulong) } =>
                CloseForRestore(step.Epoch, BinaryPrimitives.ReadUInt64LittleEndian(step.Argument.Span)),
            { Action: RestoreAction.Replace, Argument.Length: sizeof(ulong) } =>
                Replace(step.Epoch, BinaryPrimitives.ReadUInt64LittleEndian(step.Argument.Span)),
            { Action: RestoreAction.Load } => Load(RecordBatch.TryRead(step.Argument.Span)),
            { Action: RestoreAction.FindFile, Argument.Length: > 0 and <= VersionKeys.MaxBytes } =>
                HasFile(step.Argument) ? RestoreOutcome.Done : RestoreOutcome.FileMissing,
            { Action: RestoreAction.Finish } => SetRestore(LastRestore with { Phase = RestorePhase.Complete }),
            { Action: RestoreAction.Abort, Argument.Length: 1 } when settings.FeatureLevel >= FeatureLevels.WholeAborts && LastRestore.Epoch == step.Epoch
                && LastRestore.Phase is RestorePhase.Clearing or RestorePhase.Loading => RestoreOutcome.Begun,
            { Action: RestoreAction.Abort } => AbortRestore(step.Epoch),
            _ => RestoreOutcome.Invalid,
        };
        return RestoreStep.ToResult(outcome, journal.Revision);
    }

    // Only the key of a version has the byte 0.
    private bool HasFile(ReadOnlyMemory<byte> key) => (key.Span.Contains((byte)0) ? NamespaceId.Versions : NamespaceId.Files) is var space
        && key.Length <= space.MaxKeyBytes && records.Reader.TryGet(new StoreKey(space, key), out _);

    private RestoreOutcome CloseForRestore(Epoch epoch, ulong highest)
    {
        if (highest > RestoreRules.MaxRevision)
        {
            return RestoreOutcome.Invalid;
        }

        // A prepared transaction would commit its records later.
        if (records.UserRecords != 0 || records.Files.Names != 0 || parts.Prepared.Count > 0 || records.Reader.Range(new KeyRange(NamespaceId.Versions)).Any())
        {
            return RestoreOutcome.NotEmpty;
        }

        journal.SkipTo(RevisionAdvance.Choose(new Revision(Math.Max(journal.Revision.Value, highest) + 1), journal.Time));
        keys.RestoreForgottenThrough(journal.Time);
        return SetRestore(new RestoreState(epoch, journal.Time, RestorePhase.Loading));
    }

    private RestoreOutcome Replace(Epoch epoch, ulong highest)
    {
        if (settings.FeatureLevel < FeatureLevels.Replacement || parts.Prepared.Count > 0)
        {
            return RestoreOutcome.Busy;
        }

        // Object lock may have been turned on since the restore was planned.
        if (highest <= RestoreRules.MaxRevision && !settings.Policy.Versions.HasLock && RemoveSome())
        {
            SetRestore(LastRestore with { Epoch = epoch, Phase = RestorePhase.Clearing });
            return RestoreOutcome.Repeat;
        }

        return CloseForRestore(epoch, highest);
    }

    private RestoreOutcome Load(List<PackedRecord>? batch)
    {
        if (batch is null || !batch.TrueForAll(record => RestoreRules.CanLoad(record, journal.Revision)))
        {
            return RestoreOutcome.Invalid;
        }

        // A repeated record replaces itself, but a repeated file has other blocks. If it is skipped here, its upload expires and they are collected.
        batch.RemoveAll(record =>
            (record.ExpiresAt <= journal.Time && !RestoreRules.OutlivesExpiry(record.Namespace, record.Value.Span))
            || (record.Namespace.HoldsFiles && records.Find(ByKey.Of(record.Item)) is not null));
        var uploads = batch.Select(RestoreRules.UploadOf).OfType<StoreKey>().ToList();
        if (!uploads.TrueForAll(upload => records.Reader.TryGet(upload, out _)))
        {
            return RestoreOutcome.FileMissing;
        }

        uploads.ForEach(upload => writer.Delete(upload, Operation.Delete(upload).HandingOver()));
        var revision = journal.BeginChange();
        foreach (var record in batch)
        {
            record.SetModifyRevision(revision);
            writer.Load(record);
        }

        journal.DropHistory();
        return RestoreOutcome.Done;
    }

    private RestoreOutcome AbortRestore(Epoch epoch)
    {
        // If the restore never began here, the records belong to users.
        var hasMore = epoch == LastRestore.Epoch && RemoveSome();
        SetRestore(LastRestore with { Epoch = epoch, Phase = hasMore ? RestorePhase.Aborting : RestorePhase.Aborted });
        return hasMore ? RestoreOutcome.Repeat : RestoreOutcome.Done;
    }

    /// <returns>Whether records may remain.</returns>
    private bool RemoveSome()
    {
        var removed = 0;
        foreach (var record in records.FreezeReader().After(null).Where(static record => RestoreRules.IsLoaded(record.Namespace)).Take(MaxRemovalsPerStep))
        {
            writer.RemoveOne(record, ChangeKind.Delete);
            removed++;
            if (writer.IsExhausted)
            {
                return true;
            }
        }

        return removed == MaxRemovalsPerStep;
    }

    private RestoreOutcome SetRestore(RestoreState state)
    {
        records.Put(state.ToRecord(journal.BeginChange()));
        journal.DropHistory();
        return RestoreOutcome.Done;
    }
}
