using System.Diagnostics.CodeAnalysis;
using OrleansStore.Buckets.Replicas.Tables;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Log;

namespace OrleansStore.Service.Replicas.Tables;

/// <summary>Runs the reads and merges of tables, so that they block neither turns nor snapshots. Safe for concurrent use.</summary>
/// <remarks>The threads start with their first work, because most stores never have tables. A simulation gets none.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "StopAsync ends the threads.")]
internal sealed class TableThreads(SiloEnvironment environment, Supervisor supervisor)
{
    // Sixteen reads keep a solid-state disk busy, beside two merges and two conversions.
    private const int Count = 20;

    private readonly Lock _gate = new();
    private DedicatedThreadScheduler? _threads;
    private volatile WorkGroup? _work;

    public WorkGroup Work => _work ?? Start(environment.Scheduler == TaskScheduler.Default);

    /// <summary>Starts the reads of a replica, and posts their completions to its mailbox.</summary>
    public void Read(List<TableRead> reads, Mailbox mailbox)
    {
        foreach (var read in reads)
        {
            _ = Work.CallBlockingAsync(() => Task.FromResult(Run(read, mailbox)));
        }
    }

    public async Task StopAsync()
    {
        await Start(needsThreads: false).StopAsync();
        _threads?.Dispose();
    }

    private bool Run(TableRead read, Mailbox mailbox)
    {
        supervisor.RecordOf("table-read", isRepeated: false).Run(read.Run);
        read.Tables.Dispose();
        mailbox.Post(new HostInput.IfLoaded(_ => read.Complete()));
        return true;
    }

    private WorkGroup Start(bool needsThreads)
    {
        lock (_gate)
        {
            _threads ??= _work is null && needsThreads ? new DedicatedThreadScheduler("ostore-tables", Count) : null;
            return _work ??= new WorkGroup(supervisor, environment.Time, environment.Scheduler, _threads ?? environment.BackgroundScheduler);
        }
    }
}
