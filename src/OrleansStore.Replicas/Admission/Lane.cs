namespace OrleansStore.Service.Admission;

/// <summary>The running and waiting requests of one kind in one flow. The lock of the <see cref="FairGate"/> guards it.</summary>
internal sealed class Lane(Flow flow, WorkKind kind, MonotonicTime created)
{
    public Flow Flow => flow;

    public WorkKind Kind => kind;

    public Window Window { get; } = new(kind, created);

    public Queue<Waiter> Waiters { get; } = new();

    public long WaitingCost { get; set; }

    public int Running { get; set; }

    /// <summary>The moving mean of the values that it has read. It stands in for the size of the next one.</summary>
    public int MeanReadBytes { get; set; }

    /// <summary>The moving share of its requests that <see cref="Congestion"/> found late.</summary>
    public double LateShare { get; set; }

    /// <summary>A request that holds its slot, and waits for the window.</summary>
    internal sealed class Waiter(Ticket ticket, MonotonicTime deadline, CancellationToken cancellationToken)
        : TaskCompletionSource<Ticket>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public Ticket Ticket => ticket;

        public MonotonicTime Deadline => deadline;

        public CancellationToken CancellationToken => cancellationToken;
    }
}
