using OrleansStore.Http.Authentication;
using OrleansStore.Http.Budgets;

namespace OrleansStore.Http.Fronts;

/// <summary>The memory budgets and the failure limit that all fronts of a datacenter share.</summary>
internal sealed class SharedLimits(HttpFacadeOptions options, TimeProvider time)
{
    public BodyBudget Bodies { get; } = new(options.MaxBufferedBodyBytes, time);

    public AnswerBudget Answers { get; } = new(options.MaxBufferedAnswerBytes, time)
    {
        StallTimeout = options.StalledAnswerTimeout,
        LargestAnswerBytes = Math.Max(options.LargestAnswerBytes, options.MaxBufferedAnswerBytes),
    };

    public FailureLimiter Failures { get; } = new(options.MaxAuthenticationFailures, time);
}
