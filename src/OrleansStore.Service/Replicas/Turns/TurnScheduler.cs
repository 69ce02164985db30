namespace OrleansStore.Service.Replicas.Turns;

/// <summary>Decides on which thread the turns of buckets run. Every turn that does not run inline passes through <see cref="RunTurn"/>.</summary>
internal sealed class TurnScheduler(TaskScheduler scheduler)
{
    /// <summary>Queues a turn. On the thread pool this allocates nothing.</summary>
    public void RunTurn(IThreadPoolWorkItem turn)
    {
        if (scheduler == TaskScheduler.Default)
        {
            ThreadPool.UnsafeQueueUserWorkItem(turn, preferLocal: false);
        }
        else
        {
            Run(turn.Execute);
        }
    }

    /// <summary>Queues a short action among the turns. A shutdown does not wait for it.</summary>
    public void Run(Action action) => Task.Factory.StartNew(action, CancellationToken.None, TaskCreationOptions.DenyChildAttach, scheduler);
}
