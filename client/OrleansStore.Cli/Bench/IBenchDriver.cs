namespace OrleansStore.Cli.Bench;

/// <summary>Sends the requests of callers.</summary>
internal interface IBenchDriver : IDisposable
{
    /// <summary>Runs all callers concurrently until each has finished. A failed request is reported to its caller and does not throw.</summary>
    Task RunAsync(IReadOnlyList<ICallerScript> callers);
}
