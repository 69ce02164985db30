namespace OrleansStore.Cli.Bench;

/// <summary>How the requests of a benchmark are sent.</summary>
internal enum BenchDriverKind
{
    /// <summary>Raw HTTP over the benchmark's own connections, which measures the store alone. No request is retried, so every failure is visible.</summary>
    Wire = 1,

    /// <summary>The .NET client library with its retries, which measures the performance that an application gets.</summary>
    Client = 2,
}
