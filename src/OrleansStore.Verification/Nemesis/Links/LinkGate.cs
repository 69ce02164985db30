namespace OrleansStore.Verification.Nemesis.Links;

/// <summary>Passes or blocks the traffic in one direction of a link. Thread-safe.</summary>
internal sealed class LinkGate
{
    private volatile TaskCompletionSource? _opening;

    public void Close() => Interlocked.CompareExchange(ref _opening, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), null);

    public void Open() => Interlocked.Exchange(ref _opening, null)?.SetResult();

    /// <summary>Waits until it is open.</summary>
    public async ValueTask PassAsync(CancellationToken cancellationToken)
    {
        while (_opening is { } opening)
        {
            await opening.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
