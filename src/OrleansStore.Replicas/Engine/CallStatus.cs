namespace OrleansStore.Service.Engine;

/// <summary>Whether a call reached a replica and was answered.</summary>
public enum CallStatus
{
    /// <summary>The replica answered.</summary>
    Answered = 1,

    /// <summary>The request provably did not reach a replica: it changed nothing and can be sent elsewhere.</summary>
    NotSent = 2,

    /// <summary>The request may have reached a replica, and no answer will come: the link broke, or the time is up. A write's outcome is unknown
    /// (invariant "unknown is not failed").</summary>
    Lost = 3,
}
