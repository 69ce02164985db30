namespace OrleansStore.Discovery.Model;

/// <summary>The result of a health check. A higher value is worse. The values are stored, so they never change.</summary>
internal enum CheckStatus
{
    Passing = 1,
    Warning = 2,
    Critical = 3,
}
