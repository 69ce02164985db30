using OrleansStore.Consensus;
using OrleansStore.Consensus.Replication;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Replicas.Turns;
using OrleansStore.Service.Work;
using OrleansStore.Storage;

namespace OrleansStore.Service.Replicas.Effects;

/// <summary>Reads stored entries for lagging members in the background, a few appends at a time. Safe for concurrent use.</summary>
internal sealed class StoredLogReader(WorkGroup work, FailureReporter failures, long maxAppendBytes)
{
    private const int MaxConcurrentReads = 2;

    private readonly Lock _gate = new();

    // It has at most one read for each member of each activation.
    private readonly Queue<Job> _waiting = new();
    private int _running;

    /// <summary>Starts a read, and posts its result to the mailbox even if it fails.</summary>
    public void Read(IReplicaLog log, StoredRead read, Mailbox mailbox)
    {
        lock (_gate)
        {
            _waiting.Enqueue(new Job(log, read, mailbox));
        }

        StartNext(ended: 0);
    }

    private void StartNext(int ended)
    {
        Job? job;
        lock (_gate)
        {
            _running -= ended;
            if (work.IsStopping || _running == MaxConcurrentReads || !_waiting.TryDequeue(out job))
            {
                return;
            }

            _running++;
        }

        work.RunBlocking("log-read", () => RunAsync(job));
    }

    private async Task RunAsync(Job job)
    {
        (Term? PreviousTerm, Entry[] Entries) result = (null, []);
        try
        {
            result = await ReadAsync(job.Log, job.Read);
        }
        catch (CorruptionException damage)
        {
            failures.ReportIfDamage(damage);
            throw;
        }
        finally
        {
            job.Mailbox.Post(new HostInput.LogRead(job.Log.Writer, job.Read, result.PreviousTerm, result.Entries));
            StartNext(ended: 1);
        }
    }

    private async Task<(Term? PreviousTerm, Entry[] Entries)> ReadAsync(IReplicaLog log, StoredRead read)
    {
        var first = read.Previous.Next;
        var term = read.PreviousTerm ?? (await log.ReadEntriesAsync(read.Previous, first, 0, work.Stopping) is [var previous] ? previous.Term : (Term?)null);
        if (term is null || read.Last < first)
        {
            return (term, []);
        }

        var entries = await log.ReadEntriesAsync(first, read.Last.Next, maxAppendBytes, work.Stopping);
        return (entries.Count > 0 ? term : null, [.. entries]);
    }

    private sealed record Job(IReplicaLog Log, StoredRead Read, Mailbox Mailbox);
}
