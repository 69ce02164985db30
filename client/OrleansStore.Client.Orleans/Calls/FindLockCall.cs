using System.Text;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Reads the holder of a lock.</summary>
internal sealed class FindLockCall(IStoreRouter router, StoreKey name) : GrainCall<ReadResult, LockInfo?>
{
    protected override ValueTask<RouterAnswer<ReadResult>> SendAsync(TimeSpan timeout) =>
        router.ReadAsync(LockToken.KeyOf(name), ReadConsistency.Linearizable, timeout);

    protected override Judgement<LockInfo?> Judge(ReadResult answer, RouterAnswer<ReadResult> whole) => answer switch
    {
        { Status: ReadStatus.Found, Record: { } record } => Judgement<LockInfo?>.Decided(Describe(LockState.Of(record))),
        { Status: ReadStatus.NotFound } => Judgement<LockInfo?>.Decided(null),
        { Status: ReadStatus.Throttled } => Judgement<LockInfo?>.NotServed(ErrorCode.Throttled, "A bound was reached.", answer.RetryAfter),
        _ => Judgement<LockInfo?>.NotServed(ErrorCode.Unavailable, "The store cannot serve this now.", answer.RetryAfter),
    };

    private static LockInfo Describe(LockState state) => new(
        state.First.Fence.Value, Encoding.UTF8.GetString(state.Value.Span), DateTimeOffset.FromUnixTimeMilliseconds(state.Since.UnixMilliseconds),
        state.Holders, state.Waiters);
}
