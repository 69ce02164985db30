using Microsoft.Extensions.Logging;
using OrleansStore.Datacenters.Links;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Silos;

/// <content>Tracks which silo holds the links, and distributes their status to the other silos.</content>
public sealed partial class SiloSwitch
{
    /// <summary>How often the silo that holds the links sends a report.</summary>
    public static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a report remains valid.</summary>
    public static readonly TimeSpan ReportPatience = TimeSpan.FromMilliseconds(1000);

    private readonly Lock _reportGate = new();
    private long _highest;

    /// <summary>Whether this silo still holds links although it has received a report from a newer holder.</summary>
    internal bool IsSuperseded => _held is { } held && held.Number < Interlocked.Read(ref _highest);

    /// <summary>The last link report received, or null if there is none or it has expired.</summary>
    private ReceivedReport? CurrentReport => _lastReport is { } heard && _time.GetElapsedTime(heard.At) <= ReportPatience ? heard : null;

    /// <summary>Makes this silo the holder of the links.</summary>
    /// <param name="links">The links, which deliver incoming payloads to this switch.</param>
    /// <param name="number">The sequence number of the link ownership.</param>
    internal void Hold(PeerLinks links, long number)
    {
        lock (_reportGate)
        {
            Forget();
            _highest = Math.Max(_highest, number);
            _held = new HeldLinks(links, number);
        }

        PublishCondition();
        LogHeld(_cluster.Self, number);
        Report();
    }

    /// <summary>This silo does not hold the links any more.</summary>
    internal void Release()
    {
        _held = null;
        foreach (var peer in _peers)
        {
            _buckets?.OnLinkChanged(peer, LinkState.Down);
        }
    }

    private void Tick()
    {
        DropGone();
        PublishCondition();
        PublishSupport();
        if (_held is not null)
        {
            Report();
            return;
        }

        lock (_reportGate)
        {
            if (_lastReport is not null && CurrentReport is null)
            {
                Forget();
            }
        }
    }

    private void Report()
    {
        if (_held is not { } held)
        {
            return;
        }

        var bytes = new LinkReport(held.Number, held.Links.OwnClock, [.. held.Links.Status()]).Encode();
        foreach (var silo in _cluster.Members)
        {
            if (silo != _cluster.Self)
            {
                TrySend(silo, new SiloFrame(SiloFrameKind.Report, LinkClass.Control, 0, DatacenterId.None, bytes));
            }
        }
    }

    private void OnReport(SiloName from, LinkReport report)
    {
        lock (_reportGate)
        {
            if (report.Number < _highest)
            {
                // The sender does not know yet that it has lost the links.
                return;
            }

            _highest = report.Number;
            if (_held is not null)
            {
                // This silo has been superseded and will step down by itself.
                return;
            }

            var before = _lastReport;
            _lastReport = new ReceivedReport(from, report, _time.GetTimestamp());
            foreach (var peer in _peers)
            {
                // The link went down with the silo that held it, whatever the next holder reports.
                if (StateIn(before, peer) == LinkState.Up && (before!.From != from || StateIn(_lastReport, peer) != LinkState.Up))
                {
                    _buckets?.OnLinkChanged(peer, LinkState.Down);
                }
            }
        }
    }

    // Called under the lock.
    private void Forget()
    {
        var before = _lastReport;
        _lastReport = null;
        foreach (var peer in _peers)
        {
            if (StateIn(before, peer) == LinkState.Up)
            {
                _buckets?.OnLinkChanged(peer, LinkState.Down);
            }
        }
    }

    private LinkStatus? ReportOf(DatacenterId peer) => CurrentReport?.Report.Links.FirstOrDefault(link => link.Peer == peer);

    private static LinkState StateIn(ReceivedReport? heard, DatacenterId peer) =>
        heard?.Report.Links.FirstOrDefault(link => link.Peer == peer)?.State ?? LinkState.Down;

    [LoggerMessage(6202, LogLevel.Information, "Silo {Silo} holds the links of its datacenter, as number {Number}")]
    private partial void LogHeld(SiloName silo, long number);

    private sealed record HeldLinks(PeerLinks Links, long Number);

    private sealed record ReceivedReport(SiloName From, LinkReport Report, long At);
}
