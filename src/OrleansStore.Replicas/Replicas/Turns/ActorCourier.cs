using System.Collections.Concurrent;

namespace OrleansStore.Service.Replicas.Turns;

/// <summary>Calls the actors of the buckets for which requests have gathered. Safe for concurrent use.</summary>
/// <remarks>
/// The calls for the requests of one <see cref="WakeupScope"/>, such as one read of a link, form a round. The turns start when its last call has arrived, so
/// that their appends still share a sync and their messages a frame. If a call is lost, the next tick starts them.
/// </remarks>
/// <param name="scheduler">Runs the turns.</param>
/// <param name="onFailed">Receives the exception of a call that could not be sent. Its requests are posted without the actor.</param>
internal sealed class ActorCourier(TurnScheduler scheduler, Action<Exception> onFailed) : IWakeable
{
    private readonly ConcurrentQueue<RequestBatch> _unsent = new();
    private long _calls;

    public long CallCount => Interlocked.Read(ref _calls);

    public void Send(RequestBatch batch)
    {
        _unsent.Enqueue(batch);
        WakeupScope.Wake(this);
    }

    public Round BeginRound() => new(scheduler);

    public void Wake()
    {
        var round = BeginRound();
        while (_unsent.TryDequeue(out var batch))
        {
            if (batch.Inbox.TryJoin(batch, round))
            {
                Call(batch);
            }
        }

        round.Leave();
    }

    private void Call(RequestBatch batch)
    {
        Interlocked.Increment(ref _calls);
        try
        {
            batch.Actor.Send(batch);
        }
        catch (Exception reason)
        {
            // This thread belongs to a link or to an unrelated request, so the failure must end here.
            onFailed(reason);
            batch.Inbox.Deliver(batch);
        }
    }

    /// <summary>Counts the calls that are under way, and the creator until it leaves.</summary>
    public sealed class Round(TurnScheduler scheduler)
    {
        private int _members = 1;

        public Round Join()
        {
            Interlocked.Increment(ref _members);
            return this;
        }

        public void Leave()
        {
            if (Interlocked.Decrement(ref _members) == 0)
            {
                scheduler.Wake();
            }
        }
    }
}
