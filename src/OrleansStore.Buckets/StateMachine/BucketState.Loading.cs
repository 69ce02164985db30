using System.Buffers.Binary;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Restores;

namespace OrleansStore.Buckets.StateMachine;

/// <content>Loads the records of a backup. infra/docs/design/restore.md describes the protocol.</content>
public sealed partial class BucketState
{
    private const int MaxRemovalsPerAbort = 4096;

    // Set by a command that changes records without events. The history must then be dropped, because it would have a gap.
    private bool _dropsHistory;

    /// <summary>The latest restore of this bucket.</summary>
    internal RestoreState LastRestore => _records.Own.Restore;

    /// <summary>Whether a restore hides a namespace.</summary>
    internal bool IsClosedFor(NamespaceId space) => LastRestore.IsClosed && RestoreRules.IsRestored(space);

    /// <summary>Whether a restore hides a record that a transaction uses.</summary>
    internal bool IsClosedFor(Transaction transaction) => LastRestore.IsClosed && RestoreRules.UsesRestoredRecords(transaction);

    private WriteResult RunRestoreStep(RestoreStep step)
    {
        var outcome = RestoreRules.FindEarlyOutcome(LastRestore, step) ?? step switch
        {
            { Action: RestoreAction.Begin, Argument.Length: sizeof(ulong) } =>
                CloseForRestore(step.Epoch, BinaryPrimitives.ReadUInt64LittleEndian(step.Argument.Span)),
            { Action: RestoreAction.Load } => Load(RecordBatch.TryRead(step.Argument.Span)),
            { Action: RestoreAction.FindFile, Argument.Length: > 0 and <= StoreLimits.MaxKeyBytes } =>
                Records.TryGet(new StoreKey(NamespaceId.Files, step.Argument), out _) ? RestoreOutcome.Done : RestoreOutcome.FileMissing,
            { Action: RestoreAction.Finish } => SetRestore(LastRestore with { Phase = RestorePhase.Complete }),
            { Action: RestoreAction.Abort } => AbortRestore(step.Epoch),
            _ => RestoreOutcome.Invalid,
        };
        return RestoreStep.ToResult(outcome, Revision);
    }

    private RestoreOutcome CloseForRestore(Epoch epoch, ulong highest)
    {
        if (highest > RestoreRules.MaxRevision)
        {
            return RestoreOutcome.Invalid;
        }

        // A prepared transaction would commit its records later.
        if (GetStatistics() is not { Records: 0, Files: 0 } || PreparedCount > 0)
        {
            return RestoreOutcome.NotEmpty;
        }

        Revision = RevisionAdvance.Choose(new Revision(Math.Max(Revision.Value, highest) + 1), AppliedTime);
        _keys.RestoreForgottenThrough(AppliedTime);
        return SetRestore(new RestoreState(epoch, AppliedTime, RestorePhase.Loading));
    }

    private RestoreOutcome Load(List<PackedRecord>? records)
    {
        if (records is null || !records.TrueForAll(record => RestoreRules.CanLoad(record, Revision)))
        {
            return RestoreOutcome.Invalid;
        }

        // A repeated record replaces itself, but a repeated file has other blocks. If it is skipped here, its upload expires and they are collected.
        records.RemoveAll(record =>
            record.ExpiresAt <= AppliedTime || (record.Namespace == NamespaceId.Files && _records.Find(ByKey.Of(record.Item)) is not null));
        var uploads = records.Select(RestoreRules.UploadOf).OfType<StoreKey>().ToList();
        if (!uploads.TrueForAll(upload => Records.TryGet(upload, out _)))
        {
            return RestoreOutcome.FileMissing;
        }

        uploads.ForEach(upload => DeleteRecord(upload, Operation.Delete(upload).HandingOver()));
        var revision = BeginChange();
        foreach (var record in records)
        {
            record.SetModifyRevision(revision);
            _records.Put(record);
        }

        _dropsHistory = true;
        return RestoreOutcome.Done;
    }

    private RestoreOutcome AbortRestore(Epoch epoch)
    {
        // If the restore never began here, the records belong to users.
        List<PackedRecord> loaded = [];
        for (var cursor = _records.Current.Seek([]); epoch == LastRestore.Epoch && loaded.Count < MaxRemovalsPerAbort && cursor.MoveNext();)
        {
            if (new PackedRecord(cursor.Current) is var record && RestoreRules.IsRestored(record.Namespace))
            {
                loaded.Add(record);
            }
        }

        loaded.ForEach(record => RemoveRecord(record, ChangeKind.Delete));
        var hasMore = loaded.Count == MaxRemovalsPerAbort;
        SetRestore(LastRestore with { Epoch = epoch, Phase = hasMore ? RestorePhase.Aborting : RestorePhase.Aborted });
        return hasMore ? RestoreOutcome.Repeat : RestoreOutcome.Done;
    }

    private RestoreOutcome SetRestore(RestoreState state)
    {
        _records.Put(state.ToRecord(BeginChange()));
        _dropsHistory = true;
        return RestoreOutcome.Done;
    }
}
