namespace OrleansStore.Client.Retries;

/// <summary>The result of one attempt of a request.</summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
/// <param name="Verdict">The classification of an attempt.</param>
/// <param name="Blame">The effect on the endpoint's health.</param>
/// <param name="Answer">The response, if there is one. Null is a valid response.</param>
/// <param name="Fault">The reason why there is no result; null if there is one.</param>
/// <param name="RetryAfter">The delay that the endpoint requests before the next attempt; zero for none.</param>
internal readonly record struct Attempt<TResult>(AttemptVerdict Verdict, Blame Blame, TResult? Answer, StoreException? Fault, TimeSpan RetryAfter)
{
    public static Attempt<TResult> Answered(TResult? answer) => new(AttemptVerdict.Answered, Blame.None, answer, null, TimeSpan.Zero);

    public static Attempt<TResult> Refused(StoreException fault) => new(AttemptVerdict.Refused, Blame.None, default, fault, TimeSpan.Zero);

    public static Attempt<TResult> NotServed(Blame blame, StoreException fault, TimeSpan retryAfter = default) =>
        new(AttemptVerdict.NotServed, blame, default, fault, retryAfter);

    public static Attempt<TResult> Lost(Blame blame, StoreException fault) => new(AttemptVerdict.Lost, blame, default, fault, TimeSpan.Zero);
}
