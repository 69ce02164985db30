using OrleansStore.Files.Records;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Quotas;

/// <summary>The measured usage of a keyspace's file quota, and what the requests of this process have reserved since. Safe for concurrent use.</summary>
/// <remarks>The measurement is about a second old, so the silo measures again before a large write or a refusal.</remarks>
internal sealed class QuotaLedger(KeyspaceRouter router)
{
    private const int StaleIntervals = 5;

    // Other silos write too, so a request may take only this fraction of the free quota without a new measurement.
    private const int UnmeasuredDivisor = 8;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    // A measurement asks every bucket, so large keyspaces are measured less often.
    private readonly TimeSpan _interval = TimeSpan.FromMilliseconds(Math.Max(1000, 2 * router.Map.BucketCount.Value));
    private readonly Lock _gate = new();

    // Invariant: a reservation stays until a measurement that began after its end is complete. _reservedBytes is the sum of the values.
    private readonly Dictionary<QuotaReservation, long> _reserved = [];
    private long _reservedBytes;
    private FileUsage _usage = FileUsage.None;
    private MonotonicTime? _measuredAt;
    private TaskCompletionSource? _measuring;

    /// <summary>Whether a measurement has covered all buckets. Until then the usage is unknown.</summary>
    public bool IsMeasured => Volatile.Read(ref _usage) != FileUsage.None;

    private TimeSpan Age => IsMeasured && _measuredAt is { } at ? router.Now - at : TimeSpan.MaxValue;

    /// <summary>Returns whether a recent measurement leaves ample space for some more bytes.</summary>
    public bool HasAmpleSpace(long bytes, long quota)
    {
        lock (_gate)
        {
            return Age <= _interval * StaleIntervals && bytes <= (quota - _usage.Bytes - _reservedBytes) / UnmeasuredDivisor;
        }
    }

    /// <summary>Raises a reservation if a recent measurement leaves ample space for it.</summary>
    public bool TryReserveAtOnce(QuotaReservation reservation, long bytes, long quota)
    {
        TimeSpan age;
        lock (_gate)
        {
            age = Age;
            if (!HasAmpleSpace(bytes - _reserved.GetValueOrDefault(reservation), quota))
            {
                return false;
            }

            Reserve(reservation, bytes);
        }

        if (age > _interval)
        {
            // If this fails, the measurement grows stale, and a later request receives the failure of its own.
            _ = StartOrJoinAsync();
        }

        return true;
    }

    /// <summary>Raises a reservation if the quota holds afterwards, or if the request writes no more than it replaces.</summary>
    /// <param name="reservation">The reservation.</param>
    /// <param name="bytes">Its new size.</param>
    /// <param name="replacedBytes">The size of the file that the request replaces.</param>
    /// <param name="quota">The quota.</param>
    /// <param name="usedBytes">The usage without this request.</param>
    public bool TryReserve(QuotaReservation reservation, long bytes, long replacedBytes, long quota, out long usedBytes)
    {
        lock (_gate)
        {
            // All uploads to a path share the size of its file. Otherwise each further upload could store that much again.
            var uploaded = reservation.Part is null ? 0 : _usage.BytesOfUploadsTo(reservation.Path);
            usedBytes = _usage.Bytes;

            // A reservation that does not grow was already counted against the others of this process, so only stored bytes can displace it.
            var grows = bytes > _reserved.GetValueOrDefault(reservation);
            foreach (var (other, reserved) in _reserved.Where(each => grows && each.Key != reservation))
            {
                var unmeasured = Math.Max(0, reserved - _usage.BytesOfPart(other.Part));
                usedBytes += unmeasured;
                uploaded += reservation.Part is not null && other.Part is not null && other.Path == reservation.Path ? unmeasured : 0;
            }

            var growth = bytes - _usage.BytesOfPart(reservation.Part);
            if (growth > 0 && uploaded + growth > replacedBytes && usedBytes + growth - replacedBytes > quota)
            {
                return false;
            }

            Reserve(reservation, bytes);
            return true;
        }
    }

    /// <summary>Completes with a measurement that began after the call. Concurrent callers share it.</summary>
    public async Task MeasureAsync()
    {
        await (Volatile.Read(ref _measuring)?.Task ?? Task.CompletedTask);
        await StartOrJoinAsync();
    }

    private void Reserve(QuotaReservation reservation, long bytes)
    {
        _reservedBytes += bytes - _reserved.GetValueOrDefault(reservation);
        _reserved[reservation] = bytes;
    }

    private async Task StartOrJoinAsync()
    {
        var own = new TaskCompletionSource();
        if (Interlocked.CompareExchange(ref _measuring, own, null) is { } running)
        {
            await running.Task;
            return;
        }

        try
        {
            List<QuotaReservation> ended;
            lock (_gate)
            {
                ended = [.. _reserved.Keys.Where(static reservation => reservation.HasEnded)];
            }

            var usage = await _usage.MeasureAgainAsync(new FileRecords(router, RequestTimeout));
            lock (_gate)
            {
                (_usage, _measuredAt) = (usage, router.Now);
                foreach (var reservation in ended)
                {
                    _reserved.Remove(reservation, out var bytes);
                    _reservedBytes -= bytes;
                }
            }
        }
        finally
        {
            Volatile.Write(ref _measuring, null);
            own.SetResult();
        }
    }
}
