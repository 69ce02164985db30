using System.Diagnostics.CodeAnalysis;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Service.Pipeline;

/// <summary>Ends a running watch or lock wait when its caller could no longer start it. Safe for concurrent use.</summary>
internal sealed class Supervision : IDisposable
{
    private const int NotListed = -1;

    private readonly AccessGate _gate;
    private readonly GuardedRequest _request;
    private readonly RequestContext _context;
    private readonly CancellationTokenRegistration _caller;
    private readonly LinkedListNode<Action> _scheduled;

    [SuppressMessage("Usage", "CA2213", Justification = "It has no timer, and a check that is still running may cancel it after the request has ended.")]
    private readonly CancellationTokenSource _end = new();

    private Denial? _refusal;
    private volatile bool _isDisposed;

    // The summary of refusals that lists this request.
    private volatile int _listedIn;

    /// <summary>Supervises a request that has just been authorized.</summary>
    public Supervision(AccessGate gate, GuardedRequest request, RequestContext context, CancellationToken cancellationToken)
    {
        (_gate, _request, _context) = (gate, request, context);
        _listedIn = gate.Control.Mode == AccessMode.Audit && gate.FindDenial(request, context) is not null ? CurrentSummary : NotListed;
        _caller = cancellationToken.UnsafeRegister(static end => ((CancellationTokenSource)end!).Cancel(), _end);

        // Not awaited: a check has its own timeout, and the next one repeats a check that failed.
        _scheduled = gate.Control.Rechecks.Add(() => _ = CheckAsync());
    }

    /// <summary>Whether the request has sent the write that makes its change. A refusal can then no longer say that nothing has changed.</summary>
    public bool HasSentChange { get; set; }

    /// <summary>Cancelled when the caller cancels, or when <see cref="Refusal"/> is set.</summary>
    public CancellationToken Token => _end.Token;

    /// <summary>Why the request was ended; null while it may run.</summary>
    public Denial? Refusal => Volatile.Read(ref _refusal);

    private int CurrentSummary => _gate.Control.Options.Refusals?.Resets ?? 0;

    /// <summary>Checks the request now. It completes synchronously if the request is still allowed.</summary>
    public Task CheckAsync() =>
        Refusal is not null || (_listedIn == CurrentSummary && _gate.Control.Mode != AccessMode.On) || _gate.FindDenial(_request, _context) is not { } denial
            ? Task.CompletedTask
            : SettleAsync(denial);

    public void Dispose()
    {
        _isDisposed = true;
        _gate.Control.Rechecks.Remove(_scheduled);
        _caller.Dispose();
    }

    private async Task SettleAsync(Denial suspected)
    {
        if (await _gate.ConfirmAsync(_request, _context, suspected, CancellationToken.None) is not { } denial || _isDisposed)
        {
            return;
        }

        if (!denial.IsEnforced)
        {
            // The request may have started in mode off. The operator must learn of it before mode on ends it.
            _listedIn = CurrentSummary;
            _gate.Audit.Report(_request, _context, denial);
        }
        else if (Interlocked.CompareExchange(ref _refusal, denial, null) is null)
        {
            _gate.Audit.Report(_request, _context, denial);

#pragma warning disable CA1849 // CancelAsync would leave the scheduler for the thread pool.
            _end.Cancel();
#pragma warning restore CA1849
        }
    }
}
