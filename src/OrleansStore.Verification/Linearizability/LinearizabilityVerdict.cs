namespace OrleansStore.Verification.Linearizability;

/// <summary>Whether a history could have come from one copy of the data.</summary>
public enum LinearizabilityVerdict
{
    /// <summary>There is an order of the operations, each at one instant between its begin and its end, that explains all responses.</summary>
    Linearizable = 1,

    /// <summary>There is no such order.</summary>
    NotLinearizable = 2,

    /// <summary>The search reached its limit without a result.</summary>
    Undecided = 3,
}
