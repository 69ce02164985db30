namespace OrleansStore.Client.Diagnostics;

/// <summary>The values of the tag <c>outcome</c>.</summary>
internal static class CallOutcomes
{
    /// <summary>The store decided the request, a failed precondition, a missing record and a taken lock included.</summary>
    public const string Answered = "answered";

    /// <summary>The outcome of a write is unknown.</summary>
    public const string Unknown = "unknown";

    /// <summary>The store refused the request, or could not serve it in time.</summary>
    public const string Failed = "failed";

    /// <summary>The caller cancelled the call.</summary>
    public const string Cancelled = "cancelled";
}
