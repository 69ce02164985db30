using System.Collections.Immutable;
using OrleansStore.Discovery.State;
using OrleansStore.Discovery.Views;

namespace OrleansStore.Discovery.Writes;

/// <summary>One caller's edit of a node, until it is written or refused.</summary>
/// <param name="Apply">Computes the new state from the current one; null if the subject of the edit does not exist.</param>
/// <param name="Renewed">The ids of the checks whose time to live starts again.</param>
/// <param name="Deadline">The time for all attempts.</param>
/// <param name="Number">Orders the start of the call among the reads of its writer.</param>
internal sealed record PendingEdit(Func<NodeState, ValueTask<NodeState?>> Apply, ImmutableArray<string> Renewed, Deadline Deadline, long Number)
{
    private const int Taken = 1;
    private const int Abandoned = 2;

    private int _flags;

    /// <summary>The result. The caller waits through its <see cref="Deadline"/>, so it does not continue inside the writer.</summary>
    public TaskCompletionSource<bool> Result { get; } = new();

    /// <summary>The leases that the call has kept alive or granted, by check id. Later attempts use them again.</summary>
    public Dictionary<string, CheckLease> Leases { get; } = [];

    /// <summary>Whether a shared write was refused, so that only a write of its own can give its result.</summary>
    public bool NeedsOwnWrite { get; set; }

    public bool HasEnded => Result.Task.IsCompleted || (Volatile.Read(ref _flags) & Abandoned) != 0;

    /// <summary>Reserves the edit for a write, unless its caller has left.</summary>
    public bool TryTake() => Interlocked.CompareExchange(ref _flags, Taken, 0) == 0;

    /// <summary>Ends the reservation, after the edit got its result or was not written.</summary>
    public void Release() => Interlocked.And(ref _flags, ~Taken);

    /// <summary>Prevents further writes. Returns false if one may be in flight.</summary>
    public bool Abandon() => (Interlocked.Or(ref _flags, Abandoned) & Taken) == 0;

    /// <summary>The lease of a TTL check. It is new if no heartbeat record has it yet.</summary>
    internal readonly record struct CheckLease(LeaseId Id, TimeSpan TimeToLive, bool IsNew);
}
