namespace OrleansStore.Grains.Hosting;

/// <summary>
/// Reports a fatal Orleans error, for example when the cluster has declared this silo dead after a pause. The default handler would abort the process with a
/// core dump.
/// </summary>
/// <param name="datacenter">The datacenter of the silo.</param>
internal sealed class SiloFailure(string datacenter) : IFatalErrorHandler
{
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Faults when the silo cannot continue, and never completes otherwise.</summary>
    public Task Failed => _failed.Task;

    /// <inheritdoc/>
    public bool IsUnexpected(Exception exception) => true;

    /// <inheritdoc/>
    public void OnFatalException(object? sender = null, string? context = null, Exception? exception = null) =>
        _failed.TrySetException(new StoreException(
            ErrorCode.Unavailable, $"The silo of {datacenter} cannot continue and must be restarted: {context ?? exception?.Message}",
            isTransient: true, exception));
}
