using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;

namespace OrleansStore.Service.Routing.Transactions;

/// <summary>
/// Collects the attempts that one bucket may forget because all participants have committed, so that it can be notified in batches. Safe for concurrent use.
/// </summary>
internal sealed class FinishedParts
{
    // Further attempts are dropped. The bucket's leader resolves them itself when they are old.
    private const int MaxParts = 64 * ResolveCommand.MaxFinished;

    private readonly Lock _lock = new();
    private readonly List<PartId> _parts = [];
    private bool _isScheduled;

    /// <summary>Adds an attempt.</summary>
    /// <returns>Whether the caller must start to notify the bucket.</returns>
    public bool Add(PartId part)
    {
        lock (_lock)
        {
            if (_parts.Count < MaxParts)
            {
                _parts.Add(part);
            }

            var begins = !_isScheduled;
            _isScheduled = true;
            return begins;
        }
    }

    /// <summary>Takes the next batch for one command. An empty batch ends the notifications, and the next <c>Add</c> starts them again.</summary>
    public ImmutableArray<PartId> Take()
    {
        lock (_lock)
        {
            var count = Math.Min(_parts.Count, ResolveCommand.MaxFinished);
            ImmutableArray<PartId> taken = [.. _parts[..count]];
            _parts.RemoveRange(0, count);
            _isScheduled = count > 0;
            return taken;
        }
    }
}
