using System.Collections.Immutable;
using OrleansStore.Files.Copies;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Transfer;

/// <summary>The attempts to store the copies of one block, and their outcomes. Safe for concurrent use.</summary>
internal sealed class CopyAttempts(TimeProvider time)
{
    private readonly Lock _gate = new();
    private ImmutableArray<Attempt> _all = [];

    /// <summary>Is set when an attempt ends.</summary>
    public Signal Changed { get; } = new(time);

    /// <summary>A snapshot of all attempts, in the order of their start.</summary>
    public ImmutableArray<Attempt> All
    {
        get
        {
            lock (_gate)
            {
                return _all;
            }
        }
    }

    public void Add(Attempt attempt)
    {
        lock (_gate)
        {
            _all = _all.Add(attempt);
        }
    }

    /// <summary>Records that a copy is synced, or has failed.</summary>
    public void End(BlockCopy copy, StoreException? failure)
    {
        lock (_gate)
        {
            var attempt = _all.First(each => each.Copy == copy);
            _all = _all.Replace(attempt, attempt with { IsSynced = failure is null, Failure = failure });
        }

        Changed.Set();
    }

    /// <summary>One attempt to store a copy.</summary>
    /// <param name="Disk">The disk.</param>
    /// <param name="Copy">The copy, with an id that no other attempt has.</param>
    /// <param name="IsDirect">Whether the attempt depends on no other disk.</param>
    internal sealed record Attempt(DiskReport Disk, BlockCopy Copy, bool IsDirect)
    {
        public bool IsSynced { get; init; }

        public StoreException? Failure { get; init; }

        public bool IsPending => !IsSynced && Failure is null;
    }
}
