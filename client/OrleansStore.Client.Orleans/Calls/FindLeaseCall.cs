using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Reads the state and keys of a lease.</summary>
internal sealed class FindLeaseCall(IStoreRouter router, LeaseId lease) : GrainCall<ReadResult, LeaseState?>
{
    protected override ValueTask<RouterAnswer<ReadResult>> SendAsync(TimeSpan timeout) =>
        router.ReadAsync(lease.StateKey, ReadConsistency.Linearizable, timeout);

    protected override Judgement<LeaseState?> Judge(ReadResult answer, RouterAnswer<ReadResult> whole) => answer switch
    {
        { Status: ReadStatus.Found, Record: { } record } => Judgement<LeaseState?>.Decided(LeaseState.Of(record)),
        { Status: ReadStatus.NotFound } => Judgement<LeaseState?>.Decided(null),
        { Status: ReadStatus.Throttled } => Judgement<LeaseState?>.NotServed(ErrorCode.Throttled, "A bound was reached.", answer.RetryAfter),
        _ => Judgement<LeaseState?>.NotServed(ErrorCode.Unavailable, "The store cannot serve this now.", answer.RetryAfter),
    };
}
