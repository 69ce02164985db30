using OrleansStore.Client.Http.Requests;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>A keep-alive of a lock's holder or waiter, sent as a linearizable read of its queue entry.</summary>
internal sealed class KeepLockCall(IStoreRouter router, LockToken place) : GrainCall<ReadResult, LockStandingAnswer>
{
    protected override ValueTask<RouterAnswer<ReadResult>> SendAsync(TimeSpan timeout) => router.ReadAsync(place.Key, ReadConsistency.Linearizable, timeout);

    protected override Judgement<LockStandingAnswer> Judge(ReadResult answer, RouterAnswer<ReadResult> whole) => answer.Status switch
    {
        ReadStatus.Found => Judgement<LockStandingAnswer>.Decided(new LockStandingAnswer(answer.RetryAfter is null ? LockStanding.Held : LockStanding.Waiting)),
        ReadStatus.NotFound => Judgement<LockStandingAnswer>.Decided(new LockStandingAnswer(LockStanding.Lost)),
        ReadStatus.Throttled => Judgement<LockStandingAnswer>.NotServed(ErrorCode.Throttled, "A bound was reached.", answer.RetryAfter),
        _ => Judgement<LockStandingAnswer>.NotServed(ErrorCode.Unavailable, "The store cannot serve this now.", answer.RetryAfter),
    };
}
