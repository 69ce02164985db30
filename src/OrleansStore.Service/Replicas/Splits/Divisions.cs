using System.Buffers.Binary;
using System.Collections.Concurrent;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Turns;

namespace OrleansStore.Service.Replicas.Splits;

/// <summary>Runs at most one <see cref="Division"/> for each local replica. Safe for concurrent use.</summary>
internal sealed class Divisions(SplitServices services, IActivationGate gate)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    // Any turn reports a split that is still due.
    private static readonly HostInput Recheck = new HostInput.IfLoaded(static _ => { });

    private readonly ConcurrentDictionary<BucketId, Division> _running = new();

    /// <summary>Encodes a leader's request to prepare: bucket 8, little-endian | splits so far 1.</summary>
    public static byte[] EncodeRequest(BucketId bucket, HashRange range)
    {
        var request = new byte[sizeof(ulong) + 1];
        BinaryPrimitives.WriteUInt64LittleEndian(request, bucket.Packed);
        request[^1] = range.Splits;
        return request;
    }

    /// <summary>Answers that request with one byte, which is 1 if the replica is ready.</summary>
    public Task<byte[]> PrepareAsync(ReadOnlyMemory<byte> request)
    {
        var map = services.Topology.Placement;
        if (request.Length != sizeof(ulong) + 1 || !BucketId.TryUnpack(BinaryPrimitives.ReadUInt64LittleEndian(request.Span), out var bucket)
            || !services.Storage.IsOpen || !map.IsSplitting(bucket) || map.RangeOf(bucket).Splits != request.Span[^1])
        {
            throw new StoreException(ErrorCode.Unavailable, "It does not know the split yet.", isTransient: true);
        }

        // Another process of a shared database divides its replica when it meets the split.
        return Task.FromResult<byte[]>([!gate.IsHere(bucket) || Renew(bucket, map.RangeOf(bucket)) ? (byte)1 : (byte)0]);
    }

    /// <inheritdoc cref="Division.Renew"/>
    public bool Renew(BucketId bucket, HashRange range)
    {
        if (!_running.TryGetValue(bucket, out var division) && !services.Work.IsStopping && _running.TryAdd(bucket, division = new(bucket, range, services)))
        {
            services.Work.RunBlocking("bucket-split", () => RunAsync(bucket, range, division));
        }

        return division?.Renew(range) == true;
    }

    private async Task RunAsync(BucketId bucket, HashRange range, Division division)
    {
        var hasEnded = false;
        try
        {
            // The entry can arrive before the topology that has the child.
            if (services.Topology.Placement.Contains(bucket with { Number = range.Child.Number }))
            {
                await division.RunAsync();
                hasEnded = true;
            }
        }
        finally
        {
            await services.DelayAsync(hasEnded ? TimeSpan.Zero : RetryDelay);
            _running.TryRemove(bucket, out _);
            services.Hosts.Find(bucket)?.Post(Recheck);
        }
    }
}
