using System.Collections.Immutable;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Keeping.Plans;

namespace OrleansStore.Files.Keeping.Keepers;

/// <summary>Tells disks to delete copies that no record names, and repeats the orders that a disk has missed. Safe for concurrent use.</summary>
/// <remarks>Missed orders are kept in memory and up to a limit. The sweep of a disk removes the copies whose order was lost.</remarks>
internal sealed class CopyDropper(IDiskControl disks, Func<DiskView> view, KeepingOptions options, TimeProvider time)
{
    private const int MaxMissedOrders = 50_000;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<ulong, Queue<Order>> _missed = [];
    private int _missedCount;

    public Task DropAsync(BlockHome home, IEnumerable<BlockCopy> copies, CancellationToken cancellationToken) => Task.WhenAll(copies
        .GroupBy(static copy => copy.Disk)
        .Select(disk => TrySendAsync(new Order(home, disk.Key, [.. disk.Select(static copy => copy.Id)]), cancellationToken)));

    /// <summary>Sends the missed orders of the disks that are back, and forgets those of lost disks.</summary>
    public async Task RepeatMissedAsync(CancellationToken cancellationToken)
    {
        while (TakeMissed() is { } order)
        {
            if (!await TrySendAsync(order, cancellationToken))
            {
                return;
            }
        }
    }

    private async Task<bool> TrySendAsync(Order order, CancellationToken cancellationToken)
    {
        if (view().Find(order.Disk) is not { IsPresent: true })
        {
            Remember(order);
            return false;
        }

        using var timeout = new CancellationTokenSource(options.RequestTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await disks.DropAsync(order.Home, order.Disk, order.Copies, either.Token);
            return true;
        }
        catch (Exception failure) when (failure is StoreException or OperationCanceledException)
        {
            // The order also outlives a keeper that is stopping.
            Remember(order);
            return false;
        }
    }

    private void Remember(Order order)
    {
        lock (_gate)
        {
            if (_missedCount < MaxMissedOrders)
            {
                _missed.TryAdd(order.Disk.Value, new Queue<Order>());
                _missed[order.Disk.Value].Enqueue(order);
                _missedCount++;
            }
        }
    }

    private Order? TakeMissed()
    {
        lock (_gate)
        {
            foreach (var (id, orders) in _missed.ToList())
            {
                var disk = view().Find(new DiskId(id));
                if (orders.Count == 0 || disk is { IsPresent: false, Status: DiskStatus.Lost })
                {
                    _missed.Remove(id);
                    _missedCount -= orders.Count;
                }
                else if (disk is { IsPresent: true })
                {
                    _missedCount--;
                    return orders.Dequeue();
                }
            }

            return null;
        }
    }

    private sealed record Order(BlockHome Home, DiskId Disk, ImmutableArray<CopyId> Copies);
}
