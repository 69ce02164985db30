namespace OrleansStore.TestKit.Invariants;

/// <summary>The final outcome of a request.</summary>
public enum RequestFate
{
    /// <summary>It took effect.</summary>
    Applied = 1,

    /// <summary>It changed nothing and never will.</summary>
    ChangedNothing = 2,
}
