using System.Buffers.Binary;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Storage;
using OrleansStore.Storage.Space;

namespace OrleansStore.Service.Replicas.Splits;

/// <summary>Runs at most one <see cref="Division"/> for each local replica. Safe for concurrent use.</summary>
internal sealed class Divisions(SplitServices services, IActivationGate gate)
{
    // Changes in memory are divided after the commit, while requests wait.
    private const long MaxUnflushedBytes = 2 << 20;

    // A request to prepare is answered after this time at the latest, so that the leader renews those of the other voters.
    private static readonly TimeSpan MaxAnswerDelay = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();

    // The orders that wait for the worker of each bucket. Null ends the present division.
    private readonly Dictionary<BucketId, Queue<SplitOrder?>> _orders = [];

    /// <summary>Encodes a leader's request to prepare: bucket 8, little-endian | splits so far 1.</summary>
    public static byte[] EncodeRequest(BucketId bucket, HashRange range)
    {
        var request = new byte[sizeof(ulong) + 1];
        BinaryPrimitives.WriteUInt64LittleEndian(request, bucket.Packed);
        request[^1] = range.Splits;
        return request;
    }

    /// <summary>Answers that request with one byte, which is 1 if the replica is ready.</summary>
    /// <exception cref="StoreException">This silo cannot prepare the split now.</exception>
    public async Task<byte[]> PrepareAsync(ReadOnlyMemory<byte> request)
    {
        if (request.Length != sizeof(ulong) + 1 || !BucketId.TryUnpack(BinaryPrimitives.ReadUInt64LittleEndian(request.Span), out var bucket))
        {
            throw new StoreException(ErrorCode.BadRequest, "The request is malformed.");
        }

        // The request can arrive before the topology that has the split.
        var map = services.Topology.Placement;
        if (!services.Storage.IsOpen || !map.IsSplitting(bucket) || map.RangeOf(bucket).Splits != request.Span[^1])
        {
            return [0];
        }

        // Another process of a shared database divides its replica when it meets the split.
        if (!gate.IsHere(bucket))
        {
            return [1];
        }

        var range = map.RangeOf(bucket);
        if (StageOf(bucket) == SplitStage.None && !IsReady())
        {
            RequireSpace(SpaceUse.Split, services.CopyBytesOf(bucket));
        }

        services.Hosts.GetOrAdd(bucket)?.Post(new HostInput.Visit(replica =>
        {
            replica?.Wake(services.Clock.Read());
            replica?.Split.Prepare(range, services.Clock.Now, FindUnflushedLimit());
        }));
        var isReady = await services.StageChanged.TryWaitUntilAsync(IsReady, MaxAnswerDelay, CancellationToken.None);
        if (services.Hosts.StatusOf(bucket) is { SplitRemainingBytes: > 0 and var remaining })
        {
            RequireSpace(SpaceUse.Snapshot, remaining);
        }

        return [Convert.ToByte(isReady)];

        bool IsReady() => services.Hosts.StatusOf(bucket) is { } status
            && (status.Splits > range.Splits || ((status.IsHollow || status.Splits == range.Splits) && StageOf(bucket) >= SplitStage.Prepared));
    }

    /// <summary>Carries out an order after the earlier ones, and posts the result to the replica.</summary>
    public void Run(BucketId bucket, SplitOrder order)
    {
        bool isFirst;
        lock (_gate)
        {
            isFirst = _orders.TryAdd(bucket, []);
            _orders[bucket].Enqueue(order);
        }

        services.StageChanged.Set();
        if (isFirst)
        {
            services.Work.RunBlocking("bucket-split", () => WorkAsync(bucket));
        }
    }

    public void OnStageChanged(BucketId bucket, SplitStage stage)
    {
        if (stage < SplitStage.Preparing)
        {
            lock (_gate)
            {
                _orders.GetValueOrDefault(bucket)?.Enqueue(null);
            }
        }

        services.StageChanged.Set();
    }

    private void RequireSpace(SpaceUse use, long bytes)
    {
        if (services.Storage.ShortfallOf(use, bytes) is > 0 and var missing)
        {
            throw new StoreException(ErrorCode.DiskFull, $"It needs {ByteText.Of(missing)} more disk space. Free some, or add a silo to its datacenter.");
        }
    }

    private long? FindUnflushedLimit() => services.Storage.Opened switch
    {
        { Tables: null } => null,
        { Statistics.Space: { MinReserveBytes: > 0 } space } => Math.Min(MaxUnflushedBytes, SpaceLevels.MaxUnflushed(space.MinReserveBytes)),
        _ => MaxUnflushedBytes,
    };

    private SplitStage StageOf(BucketId bucket) =>
        services.Hosts.Find(bucket) is { State: HostState.Active, LastStatus: { } status } ? status.SplitStage : SplitStage.None;

    /// <summary>Runs one division, until its commit, its failure, or the replica's return to an earlier stage.</summary>
    private async Task WorkAsync(BucketId bucket)
    {
        Division? division = null;
        try
        {
            while (await TakeOrderAsync(bucket) is { } order)
            {
                division ??= new Division(bucket, order.Range, services);
                if (!await TryRunAsync(bucket, division, order) || order.Commit is not null)
                {
                    return;
                }
            }
        }
        finally
        {
            division?.Dispose();
            if (!TryRetire(bucket))
            {
                services.Work.RunBlocking("bucket-split", () => WorkAsync(bucket));
            }
        }
    }

    private async Task<bool> TryRunAsync(BucketId bucket, Division division, SplitOrder order)
    {
        var result = new HostInput.Divided(order, HasSucceeded: false, Half: null);
        try
        {
            // The entry can arrive before the topology that has the child.
            if (division.Range == order.Range && services.Topology.Placement.Contains(bucket with { Number = order.Range.Child.Number }))
            {
                result = new HostInput.Divided(order, HasSucceeded: true, await division.RunAsync(order));
            }

            return result.HasSucceeded;
        }
        catch (StoreException reason) when (reason.Code == ErrorCode.DiskFull)
        {
            result = result with { LacksSpace = true };
            throw;
        }
        finally
        {
            order.Tables?.Dispose();
            if (services.Hosts.Find(bucket) is { } host)
            {
                host.Post(result);
            }
            else
            {
                result.Discard();
            }
        }
    }

    private async Task<SplitOrder?> TakeOrderAsync(BucketId bucket)
    {
        SplitOrder? order = null;
        await services.StageChanged.WaitUntilAsync(TryTake, services.Work.Stopping);
        return order;

        bool TryTake()
        {
            lock (_gate)
            {
                return _orders[bucket].TryDequeue(out order);
            }
        }
    }

    private bool TryRetire(BucketId bucket)
    {
        lock (_gate)
        {
            return (_orders[bucket].Count == 0 || services.Work.IsStopping) && _orders.Remove(bucket);
        }
    }
}
