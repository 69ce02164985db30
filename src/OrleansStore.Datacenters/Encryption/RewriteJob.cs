using Microsoft.Extensions.Logging;
using OrleansStore.Service.Work;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>Adds a data key when the newest one is too old, rewrites plaintext and the data of older keys at a limited rate, and drops unused keys.</summary>
/// <remarks>
/// The job stores nothing. The keyring and the data show what remains to be done, so a restart continues the work, and all silos of a database can run the
/// job at once. Safe for concurrent use.
/// </remarks>
internal sealed partial class RewriteJob
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);
    private static readonly Pacing Pace = new(TimeSpan.Zero, 2 * Tick, maxRetryDelay: TimeSpan.FromMinutes(1)) { IsBlocking = true };

    // Counting reads two whole tables on PostgreSQL. An idle job counts only to notice a rotation that another silo began and did not finish.
    private static readonly TimeSpan BusyCountInterval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan IdleCountInterval = TimeSpan.FromHours(1);

    private readonly EncryptionOptions _options;
    private readonly EncryptionContext _context;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly SharedCall<KeyUsage> _count;
    private readonly Lock _gate = new();
    private volatile Count? _latest;
    private volatile string? _problem;
    private long _rewrittenBytes;
    private int _stepsWithoutProgress;

    public RewriteJob(EncryptionOptions options, EncryptionContext context)
    {
        (_options, _context, _time, _logger) = (options, context, context.Time, context.Logger);
        _count = new SharedCall<KeyUsage>(async () => Publish(await context.Storage.ScanAsync(context.Stopping)), context.Work);
    }

    /// <summary>The result of the latest count, or null before the first.</summary>
    public KeyUsage? Usage => _latest?.Usage;

    /// <summary>Why the last attempt failed, or null if it succeeded.</summary>
    public string? Problem => _problem;

    /// <summary>The bytes that this process has rewritten.</summary>
    public long RewrittenBytes => Interlocked.Read(ref _rewrittenBytes);

    private bool HasWork =>
        _latest is not { Usage.IsComplete: true } latest || IsRotationDue(latest.Usage) || _time.GetElapsedTime(latest.Timestamp) >= IdleCountInterval;

    /// <summary>Returns when the newest data key is due to be replaced.</summary>
    public DateTimeOffset NextRotation(KeyUsage usage) => usage.Keys[^1].CreatedAt + _options.RotationInterval;

    /// <summary>Counts the stored bytes of each key. If the count finds work, the job starts on it.</summary>
    public Task<KeyUsage> CountAsync() => _count.RunAsync();

    /// <summary>Adds a data key now.</summary>
    /// <returns>A count that includes the new key.</returns>
    public async Task<KeyUsage> RotateAsync()
    {
        await _context.Work.CallBlockingAsync<bool>(async () => await _context.Storage.RotateAsync(TimeSpan.Zero, _context.Stopping));

        // The first call may join a count that began before the key was added.
        await CountAsync();
        var usage = await CountAsync();
        LogRotated(_context.Datacenter, usage.CurrentKeyId, "on request");
        return usage;
    }

    public void Start() => _context.Work.Start("record-encryption", Pace, StepAsync);

    private bool IsRotationDue(KeyUsage usage) => _time.GetUtcNow() >= NextRotation(usage);

    private async Task<TimeSpan> StepAsync(CancellationToken stopping)
    {
        try
        {
            _stepsWithoutProgress = !HasWork || await WorkAsync() ? 0 : _stepsWithoutProgress + 1;
            _problem = null;
            return _stepsWithoutProgress == 0 ? Tick : Pace.DelayAfter(_stepsWithoutProgress);
        }
        catch (Exception reason) when (!stopping.IsCancellationRequested)
        {
            // A failed step loses nothing, and the store keeps serving.
            _problem = $"{_context.Datacenter} cannot rewrite its data with the newest data key, and keeps trying: {reason.Message}";
            throw;
        }
    }

    /// <returns>Whether the attempt rewrote data or left nothing to do.</returns>
    private async Task<bool> WorkAsync()
    {
        var usage = await CountAsync();
        if (usage.IsComplete && IsRotationDue(usage))
        {
            // The storage checks the age again, so only one of several silos adds a key.
            var isAdded = await _context.Storage.RotateAsync(_options.RotationInterval, _context.Stopping);
            usage = await CountAsync();
            if (isAdded)
            {
                LogRotated(_context.Datacenter, usage.CurrentKeyId, "because the previous one was due");
            }
        }

        if (usage.IsComplete)
        {
            return true;
        }

        var before = RewrittenBytes;
        await RewriteAsync();
        usage = Publish(await _context.Storage.DropUnusedKeysAsync(_context.Stopping));
        if (usage.IsComplete)
        {
            LogComplete(_context.Datacenter, usage.CurrentKeyId);
        }

        return usage.IsComplete || RewrittenBytes > before;
    }

    private async Task RewriteAsync()
    {
        var (rate, started) = (RateLimiter.ForPacing(_options.RewriteBytesPerSecond), _time.GetTimestamp());
        while (await _context.Storage.RewriteAsync(_context.Stopping) is > 0 and var bytes)
        {
            Interlocked.Add(ref _rewrittenBytes, bytes);
            _problem = null;
            await rate.PauseAsync(bytes, started, _time, _context.Stopping);
            if (_time.GetElapsedTime(_latest!.Timestamp) >= BusyCountInterval)
            {
                await CountAsync();
            }

            started = _time.GetTimestamp();
        }
    }

    private KeyUsage Publish(KeyUsage usage)
    {
        // A count that began before a rotation can end after it. It must not hide the new key from the job.
        lock (_gate)
        {
            if (usage.CurrentKeyId >= (_latest?.Usage.CurrentKeyId ?? 0))
            {
                _latest = new Count(usage, _time.GetTimestamp());
            }
        }

        return usage;
    }

    [LoggerMessage(6420, LogLevel.Information, "{Datacenter} added data key {Key} {Reason}, and rewrites its older data")]
    private partial void LogRotated(string datacenter, uint key, string reason);

    [LoggerMessage(6421, LogLevel.Information, "All records of {Datacenter} are encrypted with data key {Key}")]
    private partial void LogComplete(string datacenter, uint key);

    private sealed record Count(KeyUsage Usage, long Timestamp);
}
