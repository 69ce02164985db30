using OrleansStore.Datacenters.Uplinks;
using OrleansStore.Service.Access.Audit;
using OrleansStore.Service.Access.Modes;
using OrleansStore.Service.Work;

namespace OrleansStore.Datacenters.Access;

/// <summary>Raises the stored mode to the setting of this process. It does so once per start, so that it never undoes a request that lowers the mode.</summary>
internal sealed class AccessModeRaiser(AccessMode setting, StoredAccessMode stored, IDatacenterUplink uplink, IAuditLog audit)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    // Silos that start together propose one after the other, because competing proposals delay each other by a second.
    private static readonly TimeSpan Stagger = TimeSpan.FromMilliseconds(250);

    // The process obeys its setting in any case, so a missing majority delays its start only by this time.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(5);

    private volatile bool _isDone;

    /// <summary>Whether the stored mode has been as strict as the setting at some time since the start.</summary>
    public bool IsDone => _isDone;

    /// <summary>Starts to raise the mode of a formed store, and waits until the datacenter may open its storage.</summary>
    public async Task StartAsync(WorkGroup work)
    {
        if (stored.Current >= setting)
        {
            _isDone = true;
            return;
        }

        work.Start("access-mode", new Pacing(Stagger * uplink.Topology.Silos.Count(each => each.Id < uplink.Local.Id), RetryInterval), RaiseAsync);
        await uplink.Changed.TryWaitUntilAsync(() => stored.Current >= setting || _isDone || uplink.IsRemoved || uplink.IsJoining, StartTimeout, work.Stopping);
    }

    /// <summary>Notes a new stored mode.</summary>
    public void OnStored(AccessMode mode)
    {
        if (mode >= setting)
        {
            _isDone = true;
        }
    }

    private async Task<TimeSpan> RaiseAsync(CancellationToken stopping)
    {
        if (_isDone || uplink.IsRemoved)
        {
            return Worker.UntilWoken;
        }

        // A joining datacenter cannot propose a topology.
        if (uplink.IsJoining)
        {
            return RetryInterval;
        }

        await stored.RaiseAsync(setting, stopping);
        audit.Write(new AuditEvent(AuditEventKind.Change, uplink.Local.Name, "set-access-mode", User: null)
        {
            Detail = $"mode {AccessModeNames.Of(setting)}, by the setting --access",
        });
        return Worker.UntilWoken;
    }
}
