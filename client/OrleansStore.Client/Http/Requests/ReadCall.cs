using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Requests;

/// <summary>An idempotent request. It can be retried freely, and fails if no attempt gets a response.</summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
internal abstract class ReadCall<TResult> : StoreCall<TResult>
{
    protected sealed override bool HasLongAnswers => true;

    public override TResult GiveUp(bool mayBeUnderWay, StoreException fault) => throw RetryLoop.FailureOfIdempotent(fault);
}
