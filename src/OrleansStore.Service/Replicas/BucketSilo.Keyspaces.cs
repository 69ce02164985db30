using System.Collections.Concurrent;
using OrleansStore.Placement;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas;

/// <content>
/// Removes the buckets of deleted keyspaces. A datacenter that adopts a topology without the keyspace refuses all messages and requests for its buckets. Once
/// enough datacenters have adopted it, those buckets cannot commit anything.
/// </content>
public sealed partial class BucketSilo
{
    private static readonly TimeSpan EraseAgainAfter = TimeSpan.FromSeconds(1);

    // Buckets whose data are being removed.
    private readonly ConcurrentDictionary<BucketId, Erasure> _erasures = new();

    /// <summary>The topology epoch that the buckets of this process use.</summary>
    public Epoch Epoch => Messenger.Epoch;

    /// <summary>Queries the topology epoch of every reachable datacenter.</summary>
    /// <returns>The epochs, including the local one. Datacenters that did not respond are omitted.</returns>
    public async ValueTask<IReadOnlyDictionary<DatacenterId, Epoch>> AskEpochsAsync()
    {
        var answers = await QueryPositionsAsync(Now);
        return answers.Where(static answer => answer.Value.Report is not null).Select(static answer => (answer.Key, answer.Value.Report!.Epoch))
            .Append((Local, Messenger.Epoch)).ToDictionary();
    }

    /// <summary>Starts to delete what shared storage still holds of deleted keyspaces. Only one of the silos that share it should call this.</summary>
    /// <param name="epoch">The topology that all those silos follow. Nothing is deleted if this silo follows another one.</param>
    /// <exception cref="StoreException">The storage cannot be reached.</exception>
    public async Task EraseDeletedKeyspacesAsync(Epoch epoch)
    {
        if (_storage is not { } storage || Placement.Topology.LastKeyspace.Value == 0)
        {
            return;
        }

        await storage.RefreshAsync(Stopping);
        var deleted = ListStoredBuckets().Where(IsGone).ToList();
        if (Placement.Topology.Epoch == epoch)
        {
            deleted.ForEach(bucket => StartErasing(bucket, host: null));
        }
    }

    /// <summary>The founding replica of a bucket in a datacenter, if that datacenter is a founder.</summary>
    internal ReplicaId FounderOf(BucketId bucket, DatacenterId datacenter) =>
        Placement.KeyspaceOf(bucket) is { } keyspace ? keyspace.FounderOf(datacenter) : Members.Founding(datacenter);

    /// <summary>Whether a datacenter's incarnation differs from one that may have founded a bucket.</summary>
    private bool WasReplaced(DatacenterId datacenter) =>
        Members.Current(datacenter) is var current
            && (current != Members.Founding(datacenter) || Placement.Topology.Keyspaces.Any(keyspace => keyspace.FounderOf(datacenter) != current));

    private bool HasLostFounder(Keyspace keyspace) => keyspace.Founders.Any(founder => Members.Current(new DatacenterId(founder.Datacenter)) != founder);

    /// <summary>The buckets of which storage holds anything.</summary>
    internal IEnumerable<BucketId> ListStoredBuckets() => (_storage?.ListBuckets() ?? []).Select(static summary => summary.Bucket);

    // Only a formerly known keyspace counts as deleted. An unknown one may just have been created.
    private bool IsGone(BucketId bucket) => bucket.Keyspace.Value <= Placement.Topology.LastKeyspace.Value && !Placement.Contains(bucket);

    /// <summary>Removes the hosts of the buckets that are no longer in the topology, so that they receive no more input.</summary>
    private void CloseGone(PlacementMap next)
    {
        foreach (var (bucket, host) in _hosts)
        {
            if (!next.Contains(bucket) && _hosts.TryRemove(bucket, out _))
            {
                EraseLater(bucket, host);
            }
        }

        // No move is pending for deleted buckets.
        foreach (var bucket in _voters.Keys.Where(bucket => !next.Contains(bucket)))
        {
            _voters.TryRemove(bucket, out _);
        }

        foreach (var summary in _storage?.ListBuckets() ?? [])
        {
            if (IsGone(summary.Bucket))
            {
                EraseLater(summary.Bucket, host: null);
            }
        }
    }

    private void EraseLater(BucketId bucket, BucketHost? host)
    {
        // Other silos may still have the bucket open in a shared database. One of them deletes it later, in EraseDeletedKeyspacesAsync.
        if (Gate.IsShared)
        {
            host?.Post(new HostInput.Leave(new TaskCompletionSource()));
        }
        else
        {
            StartErasing(bucket, host);
        }
    }

    private void StartErasing(BucketId bucket, BucketHost? host)
    {
        if (_erasures.TryAdd(bucket, new Erasure(default)))
        {
            RunInTurns(() => EraseAsync(bucket, host));
        }
    }

    /// <summary>Removes all stored data of a bucket. After a crash, the next start finishes the removal.</summary>
    private async Task EraseAsync(BucketId bucket, BucketHost? host)
    {
        try
        {
            if (host is not null)
            {
                var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                host.Post(new HostInput.Leave(closed));
                await closed.Task;
            }

            Schedule(bucket, null);
            while (_storage is { } storage && storage.ListBuckets().Any(summary => summary.Bucket == bucket) && !await TryEraseAsync(storage, bucket))
            {
                await Task.Delay(EraseAgainAfter, _environment.Time, Stopping);
            }
        }
        catch (Exception reason) when (IsTransient(reason))
        {
            // The silo is stopping, its storage has failed, or another silo has opened the bucket. The next start or sweep finishes the removal.
        }
        finally
        {
            _erasures.TryRemove(bucket, out _);
        }
    }

    private async Task<bool> TryEraseAsync(IReplicaStorage storage, BucketId bucket)
    {
        OpenedReplica opened;
        try
        {
            opened = await storage.OpenAsync(bucket, Stopping);
        }
        catch (StoreException reason) when (reason.IsTransient)
        {
            // The database is unavailable. The caller tries again.
            return false;
        }

        var erasure = _erasures[bucket] = new Erasure(opened.Log.Writer);
        try
        {
            if (opened.Log.TryAppend(new LogAppend { RemovesBucket = true, MakesRoom = true }, token: 0) != AppendStatus.Queued)
            {
                return false;
            }

            if (await erasure.Done.Task is { } failure)
            {
                throw failure;
            }

            await storage.Snapshots.RemoveAsync(bucket);
            return true;
        }
        finally
        {
            opened.Log.Close();
        }
    }

    /// <summary>A removal that waits for its append.</summary>
    /// <param name="Writer">The writer of the append. Completions of earlier writers may still arrive.</param>
    private sealed record Erasure(WriterEpoch Writer)
    {
        /// <summary>Completes with the error, or with null on success.</summary>
        public TaskCompletionSource<StoreException?> Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
