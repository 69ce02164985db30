namespace OrleansStore.Grains.Abstractions;

/// <summary>The limits for calls of <see cref="IRouterGrain"/>.</summary>
public static class RouterLimits
{
    /// <summary>The Orleans response timeout. It exceeds the longest request deadline (60 s), which the router enforces itself.</summary>
    public const string ResponseTimeout = "00:01:05";
}
