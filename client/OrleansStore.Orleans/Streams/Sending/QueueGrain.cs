using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using OrleansStore.Orleans.Records;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams.Sending;

/// <summary>Joins the appends of all silos and clients, so that they do not compete for the head of the queue. It has no state to lose.</summary>
[Reentrant, GrainType("orleansstore.streams.queue")]
internal sealed class QueueGrain : Grain, IQueueGrain
{
    // Senders repeat their calls. An append that waited for long could outlast the receipt of its other attempt.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private GroupCommit<Append>? _commits;

    public Task AppendAsync(Append append, int queueCount)
    {
        var queue = (int)this.GetPrimaryKeyLong(out var name);
        var queues = ServiceProvider.GetKeyedService<QueueSet>(name) ?? throw ProviderFailure.Create(
            ErrorCode.BadRequest, $"Silo {RuntimeIdentity} has no stream provider '{name}'. Call AddOrleansStoreStreams with that name in every silo.");
        queues.CheckCount(queueCount, "the sender");
        if (_commits is null)
        {
            var clock = TimeProvider.System;
            _commits = new GroupCommit<Append>(new QueueWriter(queues, queue, clock).AppendAsync, QueueWriter.MaxAppends, MaxWait, clock);
        }

        return _commits.AddAsync(append, append.Batch.Bytes.Length);
    }
}
