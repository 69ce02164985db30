using BenchmarkDotNet.Attributes;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Benchmarks;

/// <summary>Encodes and applies puts of 256 bytes as a store of three datacenters sends them: over 64 buckets, with one session for each router.</summary>
[MemoryDiagnoser]
public class ApplyBenchmarks
{
    private const int Buckets = 64;
    private const int Routers = 3;
    private const int Keys = 10_000;
    private const int PutsPerMillisecond = 10;

    private static readonly WallTime Start = new(1_900_000_000_000);

    private readonly BucketState[] _states = [.. Enumerable.Range(0, Buckets).Select(_ => BucketState.Create(BucketLimits.Default))];
    private readonly SessionId[] _sessions = [.. Enumerable.Range(0, Routers).Select(router => SessionId.Create(Start, (ushort)router, 1))];
    private readonly ulong[] _sequences = new ulong[Buckets * Routers];
    private readonly Transaction[] _puts =
        [.. Enumerable.Range(0, Keys).Select(i => Transaction.Of(Operation.Put(StoreKey.FromText($"key/{i:D12}"), new byte[256], "application/octet-stream")))];

    private long _count;

    /// <summary>Raises the feature level, and fills the records and the histories.</summary>
    [GlobalSetup]
    public void Fill()
    {
        foreach (var state in _states)
        {
            state.Apply(CommandCodec.Encode(new RaiseFeatureLevelCommand(Start, FeatureLevels.Supported)));
        }

        for (var i = 0; i < Buckets * BucketLimits.Default.MaxHistoryEvents; i++)
        {
            PutInSession();
        }
    }

    [Benchmark(Baseline = true)]
    public Revision PutWithoutId()
    {
        var (state, command) = Next(hasSession: false);
        return Apply(state, command);
    }

    [Benchmark]
    public Revision PutInSession()
    {
        var (state, command) = Next(hasSession: true);
        return Apply(state, command);
    }

    /// <summary>A leader also looks up the request id before it proposes the put.</summary>
    [Benchmark]
    public Revision PutOnLeader()
    {
        var (state, command) = Next(hasSession: true);
        return state.FindAnswer(command)?.Revision ?? Apply(state, command);
    }

    private static Revision Apply(BucketState state, TransactionCommand command) =>
        state.Apply(CommandCodec.Encode(command)) is { Write: { Status: WriteStatus.Applied } write, IsRepeat: false }
            ? write.Revision
            : throw new InvalidOperationException("The put was not applied.");

    private (BucketState State, TransactionCommand Command) Next(bool hasSession)
    {
        // A prime step visits all keys in an order that does not favor the processor's caches.
        var key = (int)(++_count * 7_919 % Keys);
        var (bucket, router) = (key % Buckets, (int)(_count % Routers));
        RequestIdentity identity = default;
        if (hasSession)
        {
            var sequence = ++_sequences[(bucket * Routers) + router];
            identity = new RequestIdentity(RequestId.ForSession(_sessions[router], sequence), sequence - 1);
        }

        return (_states[bucket], new TransactionCommand(new WallTime(Start.UnixMilliseconds + (_count / PutsPerMillisecond)), identity, _puts[key]));
    }
}
