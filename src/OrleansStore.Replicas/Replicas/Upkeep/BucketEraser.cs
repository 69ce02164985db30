using System.Collections.Concurrent;
using OrleansStore.Placement;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Activation;
using OrleansStore.Service.Replicas.Cluster;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Upkeep;

/// <summary>Removes the buckets of deleted keyspaces from memory and from storage. Safe for concurrent use.</summary>
/// <remarks>
/// A datacenter that adopts a topology without the keyspace refuses all messages and requests for its buckets. Once enough datacenters have adopted it, those
/// buckets cannot commit anything.
/// </remarks>
internal sealed class BucketEraser(
    HostTable hosts, DueTimes dueTimes, SiloTopology topology, SiloStorage storage, IActivationGate gate, WorkGroup work, SiloClock clock)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    // The buckets whose data is being removed.
    private readonly ConcurrentDictionary<BucketId, Erasure> _erasures = new();

    /// <summary>Closes and removes the buckets that a newly adopted topology does not have.</summary>
    public void OnTopologyChanged(PlacementMap placement)
    {
        hosts.RemoveDeleted(placement, host => Remove(host.Bucket, host));
        foreach (var bucket in storage.ListBuckets().Where(topology.IsDeleted))
        {
            Remove(bucket, host: null);
        }
    }

    /// <summary>Starts to close a deleted bucket, and to erase it unless the storage is shared.</summary>
    public void Remove(BucketId bucket, BucketHost? host)
    {
        if (gate.IsShared)
        {
            // Other silos may still have the bucket open. One of them erases it later, in SweepSharedAsync.
            _ = host?.CloseAsync();
        }
        else
        {
            StartErasing(bucket, host);
        }
    }

    /// <inheritdoc cref="BucketSilo.EraseDeletedKeyspacesAsync"/>
    public async Task SweepSharedAsync(Epoch epoch)
    {
        if (storage.Current is not { } opened || topology.Placement.Topology.LastKeyspace.Value == 0)
        {
            return;
        }

        await opened.RefreshAsync(work.Stopping);
        var deleted = storage.ListBuckets().Where(topology.IsDeleted).ToList();
        if (topology.Placement.Topology.Epoch == epoch)
        {
            deleted.ForEach(bucket => StartErasing(bucket, host: null));
        }
    }

    /// <summary>Takes the completion of an append for a bucket that has no host.</summary>
    public void OnCompleted(in AppendCompletion completion)
    {
        if (_erasures.TryGetValue(completion.Bucket, out var erasure) && erasure.Writer == completion.Writer)
        {
            erasure.Done.TrySetResult(completion.Failure);
        }
    }

    private void StartErasing(BucketId bucket, BucketHost? host)
    {
        if (_erasures.TryAdd(bucket, new Erasure(default)))
        {
            work.Run("bucket-erase", () => EraseAsync(bucket, host));
        }
    }

    /// <summary>Removes all stored data of a bucket. After a failure, the next start or sweep finishes the removal.</summary>
    private async Task EraseAsync(BucketId bucket, BucketHost? host)
    {
        try
        {
            if (host is not null)
            {
                await host.CloseAsync();
            }

            dueTimes.Set(bucket, null);
            while (storage.ListBuckets().Contains(bucket) && !await TryEraseAsync(bucket))
            {
                await Task.Delay(RetryDelay, clock.Time, work.Stopping);
            }
        }
        finally
        {
            _erasures.TryRemove(bucket, out _);
        }
    }

    private async Task<bool> TryEraseAsync(BucketId bucket)
    {
        OpenedReplica opened;
        try
        {
            opened = await storage.Opened.OpenRecentAsync(bucket, maxLogBytes: 0, work.Stopping);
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

            await storage.Opened.Snapshots.RemoveAsync(bucket);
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
