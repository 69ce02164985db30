using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Silos;

namespace OrleansStore.Datacenters.Uplinks;

/// <content>Notices about the data, from this silo or another. The silo that holds the links persists them and informs the other datacenters.</content>
internal sealed partial class SharedUplink
{
    // How long a silo with unusable storage keeps running to report the reason.
    private static readonly TimeSpan NoticeTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _noticing = new();
    private SiloNotice _notice = SiloNotice.None;
    private Task _sendingNotice = Task.CompletedTask;

    public void RequestRestoreMarker() => Note(SiloNotice.None with { IsMarkDue = true });

    public void ReportForgetful(ReplicaId member) =>
        Note(SiloNotice.None with { Forgetful = [new Founder(new DatacenterId(member.Datacenter), member.Incarnation)] });

    public void ReportForgotten(StoreException reason) => _ = EndAsync(reason);

    private void Note(SiloNotice notice)
    {
        lock (_noticing)
        {
            _notice = _notice.With(notice);
        }
    }

    /// <summary>Sends the pending notice. It is called in each round, and a notice that cannot be delivered is retried in a later round.</summary>
    private void SendNotice()
    {
        if (!_sendingNotice.IsCompleted)
        {
            return;
        }

        SiloNotice notice;
        lock (_noticing)
        {
            (notice, _notice) = (_notice, SiloNotice.None);
        }

        if (notice.IsEmpty)
        {
            return;
        }

        if (_sole is { } sole)
        {
            TakeDown(sole, notice);
        }
        else
        {
            // Do not await: an unresponsive silo must not prevent this one from taking over the links.
            _sendingNotice = SendNoticeAsync(notice);
        }
    }

    private static void TakeDown(OwnUplink sole, SiloNotice notice)
    {
        foreach (var (datacenter, incarnation) in notice.Forgetful)
        {
            sole.ReportForgetful(ReplicaId.Create(datacenter.Value, incarnation));
        }

        if (notice.Forgotten is { } forgotten)
        {
            sole.ReportForgotten(new StoreException(ErrorCode.DataOutdated, forgotten));
        }
        else if (notice.IsMarkDue)
        {
            sole.RequestRestoreMarker();
        }
    }

    private async Task SendNoticeAsync(SiloNotice notice)
    {
        if (!await _switch.TryTellHolderAsync(notice))
        {
            Note(notice);
        }
    }

    /// <summary>Stops this silo because its storage is unusable, as soon as the silo that holds the links has recorded or received the reason.</summary>
    private async Task EndAsync(StoreException reason)
    {
        var notice = SiloNotice.None with { Forgotten = reason.Message };
        for (var begun = _time.GetTimestamp(); _time.GetElapsedTime(begun) < NoticeTimeout && !_stop.IsCancellationRequested;)
        {
            if (_sole is { } sole)
            {
                TakeDown(sole, notice);
                await Task.WhenAny(sole.Completion);
                break;
            }

            if (await _switch.TryTellHolderAsync(notice))
            {
                break;
            }

            await Task.Delay(HoldInterval, _time);
        }

        _completion.TrySetException(reason);
    }
}
