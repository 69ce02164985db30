using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Time;
using OrleansStore.Diagnostics;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Links;

/// <summary>
/// The links from one datacenter to its peers. They frame and batch payloads in bounded queues, monitor connections with heartbeats, and reconnect after
/// failures.
/// </summary>
/// <remarks>
/// <para>All work is done on the scheduler of the <see cref="LinkEnvironment"/>, one task at a time; the handler is called there. <see cref="TrySend"/>,
/// <see cref="StateOf"/>, <see cref="ReportCondition"/>, <see cref="ConditionOf"/>, <see cref="Status"/> and
/// <see cref="OwnClock"/> are safe from any thread.</para>
/// <para>The two sides receive their first heartbeat echoes at different times. A payload that arrives before our own echo also proves the link, so the link is
/// up and a reply can be sent by the time the handler receives the payload.</para>
/// </remarks>
public sealed partial class PeerLinks : IPeerLinks, IAsyncDisposable
{
    internal const string StaleClockAdvice = ". That was measured before links went down. If this clock is right, restart the process";

    private readonly DatacenterId _self;
    private readonly string _name;
    private readonly IPeerTransport _transport;
    private readonly IHelloExchange _exchange;
    private readonly LinkOptions _options;
    private readonly LinkEnvironment _environment;
    private readonly RosterProbe? _probe;
    private readonly List<Task> _loops = [];

    // Invariant: sorted by ascending datacenter. The array is replaced, never modified, when datacenters are added or removed.
    private volatile PeerLink[] _links;
    private readonly LinkMetrics _metrics;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;
    private IPeerHandler? _handler;
    private ulong _process;
    private int _isDisposed;

    /// <summary>Creates the links; nothing is dialled before <see cref="Start"/>.</summary>
    /// <param name="peers">The other datacenters, in any order; may be empty.</param>
    /// <param name="transport">The source of connections. It is disposed of with the links.</param>
    /// <param name="exchange">Provides the identity of this process. The links do not dispose of it.</param>
    /// <param name="options">The timeouts and limits.</param>
    /// <param name="environment">Scheduler, time, randomness, log.</param>
    /// <exception cref="ArgumentException">An option is out of its range, the scheduler runs several tasks at a time, or a peer is named twice or is this
    /// datacenter.</exception>
    public PeerLinks(
        IReadOnlyCollection<PeerName> peers, IPeerTransport transport, IHelloExchange exchange, LinkOptions options, LinkEnvironment environment)
    {
        ArgumentNullException.ThrowIfNull(peers);
        ArgumentNullException.ThrowIfNull(transport);
        ArgumentNullException.ThrowIfNull(exchange);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(environment);
        options.Validate();
        environment.Validate();
        (_self, _name) = (exchange.Own.Datacenter, exchange.Own.Name);
        if (peers.Select(peer => peer.Datacenter).Append(_self).Distinct().Count() != peers.Count + 1)
        {
            throw new ArgumentException($"Peers {string.Join(", ", peers)} of datacenter {_self} are not distinct.", nameof(peers));
        }

        _transport = transport;
        _exchange = exchange;
        _options = options;
        _environment = environment;
        _links = [.. peers.OrderBy(peer => peer.Datacenter).Select(CreateLink)];
        _probe = exchange is IRosterExchange rosters ? new RosterProbe(transport, rosters, options, environment) : null;
        _metrics = new LinkMetrics(_name, () => _links);
    }

    /// <summary>
    /// A description of the measured skew if this datacenter's wall clock must be considered wrong, or null otherwise. A datacenter with a wrong clock must not
    /// lead (invariant "state from the log alone").
    /// </summary>
    public string? OwnClock
    {
        get
        {
            var links = ListClockPeers();
            var estimates = links.Select(link => link.Estimate).ToArray();
            if (!ClockAgreement.IsOwnClockOff(estimates, _options.MaxClockSkew))
            {
                return null;
            }

            var measured = links.Zip(estimates)
                .Where(pair => pair.Second is not null)
                .Select(pair => $"{pair.First.Peer.Name} is {pair.Second!.Value.Skew.TotalMilliseconds:+0;-0;0} ms away");

            // Only the operator can tell which clock was wrong, and a peer that is gone is never measured again.
            ClockEstimate?[] current = [.. links.Where(static link => link.State == LinkState.Up).Select(static link => link.Estimate)];
            var advice = ClockAgreement.IsOwnClockOff(current, _options.MaxClockSkew) ? "" : StaleClockAdvice;
            return $"the clock of {_name} is off by more than {_options.MaxClockSkew.TotalMilliseconds:0} ms: {string.Join(", ", measured)}{advice}";
        }
    }

    /// <summary>As <see cref="IPeerTransport.CanLearn"/>.</summary>
    internal bool CanLearn => _transport.CanLearn;

    /// <summary>The name of this silo's datacenter.</summary>
    internal string Home { get => field ?? _name; init; }

    internal LinkMetrics Metrics => _metrics;

    /// <summary>Takes over an incoming connection for blocks, or returns false to have it closed.</summary>
    internal Func<BlockConnection, bool>? TryAcceptBlocks { get; set; }

    /// <summary>
    /// Completes when the links have been disposed of, and faults immediately on a bug in the links or the handler. The host must observe it, because the links
    /// are unreliable after a fault.
    /// </summary>
    public Task Completion => _completion.Task;

    /// <summary>Faults <see cref="Completion"/>, because the datacenter that uses these links cannot continue.</summary>
    internal void Abort(Exception reason) => _completion.TrySetException(reason);

    /// <summary>Begins to dial and to accept. Called once.</summary>
    /// <param name="handler">Receives incoming payloads. Called on the scheduler.</param>
    /// <exception cref="InvalidOperationException">The links were started or disposed of before.</exception>
    public void Start(IPeerHandler handler)
    {
        ArgumentNullException.ThrowIfNull(handler);
        if (_running != Task.CompletedTask || _isDisposed != 0)
        {
            throw new InvalidOperationException("The links have already been started or disposed.");
        }

        _handler = handler;
        foreach (var link in _links)
        {
            link.SetHandler(handler);
        }

        _running = OnScheduler(RunAsync);
    }

    /// <inheritdoc/>
    public bool TrySend(DatacenterId to, LinkClass linkClass, ReadOnlySpan<byte> payload)
    {
        ArgumentOutOfRangeException.ThrowIfZero(payload.Length, nameof(payload));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(payload.Length, IPeerLinks.MaxPayloadBytes, nameof(payload));
        return Find(to)?.TrySend(linkClass, payload) == true;
    }

    /// <inheritdoc/>
    public LinkState StateOf(DatacenterId peer) => Find(peer)?.State ?? LinkState.Down;

    /// <inheritdoc/>
    public void ReportCondition(DatacenterCondition own)
    {
        foreach (var link in _links)
        {
            link.OwnCondition = own;
        }
    }

    /// <inheritdoc/>
    public DatacenterCondition ConditionOf(DatacenterId peer) => Find(peer)?.Condition ?? DatacenterCondition.None;

    /// <inheritdoc/>
    TimeSpan IPeerLinks.PeakRoundTripOf(DatacenterId peer) => Find(peer)?.PeakRoundTrip ?? TimeSpan.Zero;

    /// <inheritdoc/>
    public IReadOnlyList<LinkStatus> Status() => [.. _links.Select(link => link.Status)];

    /// <summary>As <see cref="PeerDialer.DialBlocksAsync"/>; safe from any thread.</summary>
    internal async Task<BlockConnection> DialBlocksAsync(DatacenterId peer, CancellationToken cancellationToken)
    {
        var dialer = new PeerDialer(Find(peer) ?? throw new IOException($"datacenter {peer} is not a peer"), _self, _transport, _exchange, _process);
        return await await Task.Factory.StartNew(
            () => dialer.DialBlocksAsync(cancellationToken), CancellationToken.None, TaskCreationOptions.DenyChildAttach, _environment.Scheduler);
    }

    /// <summary>Changes the set of peers: creates links to new datacenters and ends the links to removed ones. Called on the links' scheduler.</summary>
    /// <param name="peers">The other datacenters, with their addresses if the topology has them.</param>
    internal void ChangePeers(IReadOnlyCollection<(PeerName Peer, string? Address)> peers)
    {
        var before = _links;
        foreach (var (peer, address) in peers)
        {
            _transport.Learn(peer, address);
        }

        _links =
        [
            .. peers.OrderBy(static each => each.Peer.Datacenter).Select(each =>
                Array.Find(before, link => link.Peer == each.Peer) ?? CreateLink(each.Peer)),
        ];
        foreach (var link in before.Except(_links))
        {
            link.End(link.Peer.Name + Goodbye.Removal);
            _transport.Forget(link.Peer);
            _probe?.Forget(link);
        }

        foreach (var link in _links.Except(before))
        {
            if (_handler is { } handler)
            {
                link.SetHandler(handler);
                Dial(link);
            }
        }
    }

    /// <summary>Closes all connections and stops. Queued payloads are lost. The handler is not called after this method returns.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        _stop.Cancel();
        await _transport.DisposeAsync();
        await _running;
        _metrics.Dispose();
        _completion.TrySetResult();
        _stop.Dispose();
    }

    // Returns null for a datacenter that is not a peer, because the caller may have an older or newer topology.
    private PeerLink? Find(DatacenterId peer)
    {
        foreach (var link in _links)
        {
            if (link.Peer.Datacenter == peer)
            {
                return link;
            }
        }

        return peer == _self ? throw new ArgumentException($"Datacenter {peer} has no link to itself.", nameof(peer)) : null;
    }

    private Task OnScheduler(Func<Task> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _environment.Scheduler).Unwrap();

    private async Task RunAsync()
    {
        _exchange.OwnChanged += OnOwnChanged;
        _process = _environment.Random.NextUInt64();
        var acceptor = new PeerAcceptor(() => _links, _self, _name, _transport, _exchange, _options, _environment, Fail, AcceptsBlocks);
        _loops.AddRange([GuardAsync(TickAsync), GuardAsync(acceptor.RunAsync)]);
        foreach (var link in _links)
        {
            Dial(link);
        }

        _exchange.OnStarted();

        // More loops can be added while these run, but not after the first two have ended.
        for (var i = 0; i < _loops.Count; i++)
        {
            await _loops[i];
        }

        await (_probe?.Idle ?? Task.CompletedTask);
        _exchange.OwnChanged -= OnOwnChanged;
    }

    /// <summary>Returns the median silo of each other datacenter, because siblings often share a source of time. A sole datacenter compares siblings.</summary>
    private PeerLink[] ListClockPeers()
    {
        var links = _links;
        if (Array.TrueForAll(links, static link => link.Peer.Home == link.Peer.Name) && Home == _name)
        {
            return links;
        }

        PeerLink[] medians =
        [
            .. links.Where(link => link.Estimate is not null && link.Peer.Home != Home).GroupBy(static link => link.Peer.Home)
                .Select(static home => home.OrderBy(static link => link.Estimate?.Skew.Duration()).ElementAt((home.Count() - 1) / 2)),
        ];
        return medians.Length > 0 ? medians : links;
    }

    private bool AcceptsBlocks(BlockConnection connection) => TryAcceptBlocks?.Invoke(connection) == true;

    private void Dial(PeerLink link)
    {
        if (_self < link.Peer.Datacenter)
        {
            _loops.Add(GuardAsync(new PeerDialer(link, _self, _transport, _exchange, _process).RunAsync));
        }
    }

    private async Task GuardAsync(Func<CancellationToken, Task> loop)
    {
        try
        {
            await loop(_stop.Token);
        }
        catch (Exception exception)
        {
            Fail(exception);
        }
    }

    private void Fail(Exception exception)
    {
        LogDefect(_environment.Logger, exception, _name);
        _completion.TrySetException(exception);
    }

    private async Task TickAsync(CancellationToken stop)
    {
        var interval = _options.HeartbeatInterval;
        for (var last = _environment.Now; !stop.IsCancellationRequested;)
        {
            try
            {
                await Task.Delay(interval, _environment.Time, stop);
            }
            catch (OperationCanceledException)
            {
                break;
            }

            // Run one tick, however late it is. If it is late by more than an interval, this process was paused and could not receive.
            var now = _environment.Now;
            var elapsed = now - last;
            var pause = elapsed > 2 * interval ? elapsed - interval : TimeSpan.Zero;
            last = now;
            foreach (var link in _links)
            {
                link.Tick(now, pause);
            }

            _exchange.OnTick(now);
            _probe?.Tick(_links, now, stop);
            AdoptClockIfConfirmed();
        }
    }

    /// <summary>Adopts a stepped system clock immediately if the peers' clocks show that it is right and that the time currently in use is wrong.</summary>
    private void AdoptClockIfConfirmed()
    {
        if (_environment.Time is not SteadyTimeProvider clock || OwnClock is null || clock.SystemLead is var lead && lead == TimeSpan.Zero)
        {
            return;
        }

        var estimates = ListClockPeers()
            .Select(link => link.Estimate is { } estimate ? estimate with { Skew = estimate.Skew - lead } : (ClockEstimate?)null).ToArray();
        if (!ClockAgreement.IsOwnClockOff(estimates, _options.MaxClockSkew))
        {
            clock.Adopt();
        }
    }

    private void OnOwnChanged(object? sender, EventArgs arguments)
    {
        Invariant.Check(TaskScheduler.Current == _environment.Scheduler, "identities change on the links' scheduler");
        foreach (var link in _links)
        {
            link.Announce();
        }
    }

    private PeerLink CreateLink(PeerName peer) =>
        new(peer, _name, _exchange, _options, _environment, Fail) { Addresses = _transport as IAddressedTransport };
}
