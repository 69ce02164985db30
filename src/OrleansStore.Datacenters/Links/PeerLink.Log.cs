using Microsoft.Extensions.Logging;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Links;

internal sealed partial class PeerLink
{
    [LoggerMessage(EventId = 6001, Message = "Link {Own} - {Peer} is up")]
    private static partial void LogUp(ILogger logger, LogLevel level, string own, string peer);

    [LoggerMessage(6002, LogLevel.Warning, "Link {Own} - {Peer} went down: {Reason}")]
    private static partial void LogDown(ILogger logger, string own, string peer, string? reason);

    [LoggerMessage(6003, LogLevel.Error, "Link {Own} - {Peer} is refused: {Reason}")]
    private static partial void LogRefused(ILogger logger, string own, string peer, string? reason);

    [LoggerMessage(6004, LogLevel.Debug, "Link {Own} - {Peer} is still down: {Reason}")]
    private static partial void LogStillDown(ILogger logger, string own, string peer, string? reason);

    [LoggerMessage(6005, LogLevel.Warning, "Link {Own} - {Peer} has not come up for {Seconds} s: {Reason}")]
    private static partial void LogAbsent(ILogger logger, string own, string peer, int seconds, string? reason);

    [LoggerMessage(6006, LogLevel.Warning, "Link {Own} - {Peer} is suspect: no heartbeat was answered in time. Requests avoid it until one is")]
    private static partial void LogSuspect(ILogger logger, string own, string peer);

    [LoggerMessage(6007, LogLevel.Information, "Link {Own} - {Peer} has ended: {Reason}")]
    private static partial void LogEnded(ILogger logger, string own, string peer, string? reason);

    // A peer that starts slightly later needs no warning. A peer that stays down does: its port is closed, or a certificate is not trusted.
    private static readonly TimeSpan AbsenceLogDelay = TimeSpan.FromSeconds(10);

    private MonotonicTime? _absentSince;
    private bool _isAbsenceLogged;

    // Whether a problem with this link has been logged. If so, the recovery is logged too.
    private bool _isFailureLogged;

    /// <summary>Logs once why a link stays down.</summary>
    private void WarnOfAbsence(MonotonicTime now)
    {
        if (_state != LinkState.Down)
        {
            (_absentSince, _isAbsenceLogged) = (null, false);
            return;
        }

        var since = _absentSince ??= now;
        if (!_isAbsenceLogged && now - since >= AbsenceLogDelay)
        {
            _isAbsenceLogged = _isFailureLogged = true;
            LogAbsent(Environment.Logger, _ownName, Peer.Name, (int)AbsenceLogDelay.TotalSeconds, _reason);
        }
    }

    // Called only when the state or the reason changes, so a peer that stays down or refused is logged once.
    private void LogChange(LinkState state, string? reason, bool wasSendable)
    {
        var logger = Environment.Logger;
        switch (state)
        {
            case LinkState.Up:
                LogUp(logger, _isFailureLogged ? LogLevel.Information : LogLevel.Debug, _ownName, Peer.Name);
                _isFailureLogged = false;
                break;
            case LinkState.Refused when IsOver || reason?.EndsWith(Goodbye.Removal, StringComparison.Ordinal) == true:
                LogEnded(logger, _ownName, Peer.Name, reason);
                break;
            case LinkState.Refused:
                LogRefused(logger, _ownName, Peer.Name, reason);
                _isFailureLogged = true;
                break;
            case LinkState.Down when reason == SuspectReason:
                LogSuspect(logger, _ownName, Peer.Name);
                _isFailureLogged = true;
                break;
            case LinkState.Down when wasSendable && reason != Goodbye.OwnStop:
                LogDown(logger, _ownName, Peer.Name, _reason);
                _isFailureLogged = true;
                break;
            default:
                LogStillDown(logger, _ownName, Peer.Name, reason);
                break;
        }
    }
}
