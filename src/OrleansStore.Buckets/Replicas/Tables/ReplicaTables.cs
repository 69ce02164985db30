using OrleansStore.Buckets.Replicas.LocalState;
using OrleansStore.Buckets.Replicas.Log;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Tables;

namespace OrleansStore.Buckets.Replicas.Tables;

/// <summary>The inputs with which a driver moves the state of a replica to tables. Without them, the state stays in memory.</summary>
internal sealed class ReplicaTables(
    AppliedState applied, UncommittedState uncommitted, ReplicaConditions conditions, SnapshotKeeper snapshots, ReplicaSplit split, ReplicaEffects effects)
{
    /// <summary>An estimate of the memory that a flush would free; 0 if the bucket cannot have tables yet.</summary>
    public long FlushableBytes => applied.State.FeatureLevel >= FeatureLevels.Tables ? applied.State.Tables.FlushableBytes : 0;

    /// <summary>Whether a snapshot is being saved, so that a request for a flush would have to wait.</summary>
    public bool IsSaving => snapshots.IsTaking;

    /// <inheritdoc cref="SnapshotKeeper.IsPaused"/>
    public bool IsPaused => snapshots.IsPaused;

    /// <summary>The most memory that the ranges of one transaction may load. See <see cref="RangeMemory"/>.</summary>
    public long MaxRangeBytes { get => conditions.MaxRangeBytes; set => conditions.MaxRangeBytes = value; }

    /// <summary>The most memory for the changes that are kept only for watches. A deletion by prefix could otherwise load the whole bucket.</summary>
    public long MaxEvictedBytes => !applied.State.HasTables ? long.MaxValue : conditions.IsMemoryShort ? 0 : MaxRangeBytes;

    /// <summary>Orders a snapshot with tables, unless one is being saved. All later snapshots then have tables too.</summary>
    public void RequestFlush()
    {
        if (FlushableBytes > 0 && !IsSaving)
        {
            snapshots.RequestTables();
        }
    }

    /// <summary>Takes over the pin of the tables that a flush has led to. Call this before <see cref="BucketReplica.CompleteSnapshot"/>.</summary>
    public void CompleteFlush(StateFlush flush, TablePin tables)
    {
        if (flush.Source != applied.State.Tables)
        {
            // A snapshot from the leader has replaced the state.
            tables.Dispose();
            return;
        }

        uncommitted.Invalidate();
        applied.State.Tables.Complete(flush, tables);
    }

    /// <summary>Returns the applied state as a snapshot that is only sent. The caller releases its pin.</summary>
    public SnapshotOrder TakeUnsaved() => new(applied.State.TakeView(), snapshots.Position) { Basis = applied.State.Tables.Pin() };

    /// <inheritdoc cref="StateTables.FollowMerges"/>
    public void FollowMerges()
    {
        uncommitted.Invalidate();
        applied.State.Tables.FollowMerges();
    }

    /// <summary>Releases all pins of a replica that is dropped, including those of the effects that will not be performed.</summary>
    public void Release()
    {
        effects.TableReads.ForEach(static read => read.Tables.Dispose());
        effects.TableReads.Clear();
        effects.Snapshot?.Basis?.Dispose();
        effects.Snapshot = null;
        snapshots.ReleaseReceived();
        split.Reset();
        applied.State.Tables.Release();
    }
}
