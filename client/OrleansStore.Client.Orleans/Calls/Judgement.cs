namespace OrleansStore.Client.Orleans.Calls;

/// <summary>The result of one attempt of a request.</summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
/// <param name="IsDecided">Whether there is a result. Null is a valid result.</param>
/// <param name="Result">The result.</param>
/// <param name="Fault">The reason why there is no result; null if there is one.</param>
/// <param name="IsLost">Whether the outcome of the attempt is unknown. A retry is safe, because it is the same request.</param>
/// <param name="RetryAfter">The delay that the router requests before the next attempt; zero for none.</param>
internal readonly record struct Judgement<TResult>(bool IsDecided, TResult? Result, StoreException? Fault, bool IsLost, TimeSpan RetryAfter)
{
    /// <summary>Whether a retry would be refused as well.</summary>
    public bool IsFinal => Fault is { IsTransient: false };

    public static Judgement<TResult> Decided(TResult? result) => new(true, result, null, false, default);

    /// <summary>The store refused the request, and would refuse a retry as well.</summary>
    public static Judgement<TResult> Refused(ErrorCode code, string reason) => new(false, default, new StoreException(code, reason), false, default);

    /// <summary>This attempt provably had no effect. A retry may succeed.</summary>
    public static Judgement<TResult> NotServed(ErrorCode code, string reason, TimeSpan? retryAfter = null) =>
        new(false, default, new StoreException(code, reason, isTransient: true), false, retryAfter ?? TimeSpan.Zero);

    /// <summary>The outcome of this attempt is unknown.</summary>
    public static Judgement<TResult> Lost(ErrorCode code, string reason, Exception? cause = null) =>
        new(false, default, new StoreException(code, reason, isTransient: true, cause), true, default);
}
