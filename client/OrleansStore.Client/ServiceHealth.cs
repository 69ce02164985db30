namespace OrleansStore.Client;

/// <summary>The status of a service instance or of one of its checks.</summary>
public enum ServiceHealth
{
    /// <summary>It is healthy.</summary>
    Passing = 1,

    /// <summary>It has a problem, but still gets requests.</summary>
    Warning = 2,

    /// <summary>It must get no requests.</summary>
    Critical = 3,
}
