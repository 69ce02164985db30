using OrleansStore.Http.Authentication;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Metrics;
using OrleansStore.Service;

namespace OrleansStore.Http.Fronts;

/// <summary>The memory budgets, the failure limit and the metrics that all fronts of a datacenter share.</summary>
internal sealed class SharedLimits(HttpFacadeOptions options, TimeProvider time, IStoreService? store = null)
{
    public BodyBudget Bodies { get; } = new(options.MaxBufferedBodyBytes, time);

    public AnswerBudget Answers { get; } = new(options.MaxBufferedAnswerBytes, time)
    {
        StallTimeout = options.StalledAnswerTimeout,
        IsMemoryScarce = () => store is { IsMemoryScarce: true },
        LargestAnswerBytes = Math.Max(options.LargestAnswerBytes, options.MaxBufferedAnswerBytes),
    };

    public FailureLimiter Failures { get; } = new(options.MaxAuthenticationFailures, time);

    /// <summary>Counts wrong passwords apart from other failures, because its limit also refuses correct ones.</summary>
    public FailureLimiter WrongPasswords { get; } = new(options.MaxAuthenticationFailures, time);

    /// <summary>Serves the metrics that the HTTP API collects; null until that is mapped. A second collector would double the cost of measuring.</summary>
    public MetricsHandler? Metrics { get; set; }
}
