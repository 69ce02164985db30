namespace OrleansStore.Buckets.Replicas;

/// <summary>The memory for the records in replies. Safe for concurrent use.</summary>
internal interface IReplyBudget
{
    /// <summary>Whether replies that could not be refused have taken twice the budget, so that no more should be produced.</summary>
    bool IsOverdrawn { get; }

    /// <summary>Reserves memory until the result is disposed of, even if the budget is used up.</summary>
    IDisposable Reserve(long bytes);

    /// <summary>As <see cref="Reserve"/>, but returns null if the budget is used up. The last reply may exceed it, so any size fits.</summary>
    IDisposable? TryReserve(long bytes);
}
