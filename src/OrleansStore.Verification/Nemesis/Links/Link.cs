namespace OrleansStore.Verification.Nemesis.Links;

/// <summary>The conditions and faults of the connections that one datacenter opens to another. Thread-safe.</summary>
internal sealed class Link(LinkConditions conditions) : IDisposable
{
    private volatile CancellationTokenSource _cut = new();

    public LinkConditions Conditions => conditions;

    /// <summary>The gate for traffic from the connecting datacenter to the target.</summary>
    public LinkGate Forward { get; } = new();

    /// <summary>The gate for traffic from the target to the connecting datacenter.</summary>
    public LinkGate Backward { get; } = new();

    public CancellationToken CutToken => _cut.Token;

    /// <summary>Resets all connections, and from now on every new one.</summary>
    public void Cut() => _cut.Cancel();

    /// <summary>Accepts connections again and opens both gates, which releases the blocked traffic.</summary>
    public void Restore()
    {
        if (_cut is { IsCancellationRequested: true } old)
        {
            // The old source stays undisposed: connections that are being reset still look at its token.
            Interlocked.CompareExchange(ref _cut, new CancellationTokenSource(), old);
        }

        Forward.Open();
        Backward.Open();
    }

    public void Dispose() => _cut.Dispose();
}
