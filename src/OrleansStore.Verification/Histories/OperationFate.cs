namespace OrleansStore.Verification.Histories;

/// <summary>The outcome of an operation, as far as its response, or the lack of one, reveals it.</summary>
public enum OperationFate
{
    /// <summary>
    /// The response reports a definite result. At one instant between its begin and its end, the operation either took effect or observed the state that
    /// prevented it.
    /// </summary>
    Decided = 1,

    /// <summary>The operation may take effect once, at any time after it began, or never.</summary>
    Unknown = 2,

    /// <summary>The operation did not and will not take effect, and it reveals nothing about the store's state.</summary>
    WithoutEffect = 3,
}
