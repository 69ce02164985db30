using OrleansStore.Service.Admission;

namespace OrleansStore.Http.Budgets;

/// <summary>A request that knows its flow.</summary>
internal interface IOverflowUser
{
    /// <inheritdoc cref="Overflow.TryTake"/>
    IDisposable? TryTake(Overflow overflow, long amount);
}
