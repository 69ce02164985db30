using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Reads one record.</summary>
internal sealed class GetCall(IStoreRouter router, StoreKey key, ReadOptions? options) : GrainCall<ReadResult, StoreItem?>
{
    protected override ValueTask<RouterAnswer<ReadResult>> SendAsync(TimeSpan timeout)
    {
        var consistency = options?.Consistency ?? ReadConsistency.Linearizable;
        return TermsOf(consistency, options?.MaxStaleness) is { } terms ? router.ReadAsync(key, terms, timeout) : router.ReadAsync(key, consistency, timeout);
    }

    protected override Judgement<StoreItem?> Judge(ReadResult answer, RouterAnswer<ReadResult> whole) => answer switch
    {
        { Status: ReadStatus.Found, Record: { } record } => Judgement<StoreItem?>.Decided(StoreItems.Of(record)),
        { Status: ReadStatus.NotFound } => Judgement<StoreItem?>.Decided(null),
        { Status: ReadStatus.Throttled } =>
            Judgement<StoreItem?>.NotServed(ErrorCode.Throttled, "A bound was reached, or a transaction keeps a key locked.", answer.RetryAfter),
        _ => Judgement<StoreItem?>.NotServed(ErrorCode.Unavailable, "The store cannot serve this now.", answer.RetryAfter),
    };
}
