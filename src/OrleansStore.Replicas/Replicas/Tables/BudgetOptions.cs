namespace OrleansStore.Service.Replicas.Tables;

/// <summary>Adjusts the budgets that a silo derives from its memory limit.</summary>
internal sealed record BudgetOptions
{
    /// <summary>The number of silos that share the memory limit of the process.</summary>
    public int SilosInProcess { get; init; } = 1;

    /// <summary>The operator's upper limit of <see cref="TableBudget.ChangeBytes"/>, or null for the default.</summary>
    public long? WriteBufferBytes { get; init; }

    /// <summary>Replaces <see cref="TableBudget.ChangeBytes"/>, for tests.</summary>
    public long? ChangeBytes { get; init; }

    /// <summary>Replaces <see cref="TableBudget.CacheBytes"/>, for tests.</summary>
    public long? CacheBytes { get; init; }

    /// <summary>Replaces <see cref="TableBudget.MaxRevisionBytes"/>, for tests.</summary>
    public long? RevisionBytes { get; init; }

    /// <summary>Says whether the disk is slow, for tests. Null measures it.</summary>
    public bool? IsSlow { get; init; }
}
