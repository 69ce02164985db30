using OrleansStore.Files.Keeping.Registry;
using OrleansStore.Files.Records;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Keeping.Checks;

/// <summary>Runs checks in the background, because they can take hours, and lets callers wait for them a while at a time. Safe for concurrent use.</summary>
/// <remarks>A process runs one check at a time. A check that no caller has waited for in a minute is abandoned.</remarks>
internal sealed class FileCheckRunner(DiskRegistry registry, KeepingOptions options, IRandomSource random)
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private Job? _job;

    /// <summary>Waits for a check to end, and returns its findings so far.</summary>
    /// <param name="router">The keyspace.</param>
    /// <param name="readsCopies">Whether the disks read every copy.</param>
    /// <param name="id">The check to wait for. If this process does not have it, the caller joins an equal check that is running, or starts one.</param>
    /// <param name="wait">The longest wait.</param>
    /// <param name="cancellationToken">Ends the wait, but not the check.</param>
    /// <exception cref="StoreException">The check has failed, or another one is running.</exception>
    public async Task<FileCheckReport> WaitAsync(KeyspaceRouter router, bool readsCopies, ulong? id, TimeSpan wait, CancellationToken cancellationToken)
    {
        var (job, isNew) = FindOrAdd(router, readsCopies, id);
        if (isNew)
        {
            _ = RunAsync(job, router);
        }

        for (var since = router.Now; !job.HasEnded && router.Now - since < wait; await Task.Delay(PollInterval, router.Time, cancellationToken))
        {
            job.LastWaited = router.Now;
        }

        return job.Failure is { } failure ? throw new StoreException(failure.Code, failure.Message, failure.IsTransient, failure) : job.Progress.Report;
    }

    private (Job Job, bool IsNew) FindOrAdd(KeyspaceRouter router, bool readsCopies, ulong? id)
    {
        lock (_gate)
        {
            if (_job is { } job && job.Subject == (router.Map.Keyspace, readsCopies) && (!job.HasEnded || job.Progress.Report.Id == id))
            {
                return (job, false);
            }

            if (_job is { HasEnded: false })
            {
                throw new StoreException(
                    ErrorCode.Throttled, "This process is running another check of files. Try again when that has ended.", isTransient: true);
            }

            return (_job = new Job((router.Map.Keyspace, readsCopies), new FileCheckProgress(random.NextUInt64())) { LastWaited = router.Now }, true);
        }
    }

    private async Task RunAsync(Job job, KeyspaceRouter router)
    {
        var runtime = FileRuntime.Of(router);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(runtime.Stopping);
        var running = CheckAsync(stop.Token);
        for (; !running.IsCompleted; await Task.Delay(PollInterval, router.Time, CancellationToken.None))
        {
            if (router.Now - job.LastWaited > IdleTime)
            {
                stop.Cancel();
            }
        }

        async Task CheckAsync(CancellationToken cancellationToken)
        {
            try
            {
                await runtime.Disks.ConnectAsync(cancellationToken);
                await registry.ReadAsync(cancellationToken);
                registry.UpdateView();
                var records = new FileRecords(router, options.RequestTimeout);
                var inspector = new BlockInspector(records, registry, job.Subject.ReadsCopies);
                await new FileCheck(records, inspector, job.Progress, runtime.EntriesPerJob).RunAsync(cancellationToken);
            }
            catch (Exception failure)
            {
                // This is the top level of a driver task. The callers that wait receive the failure.
                job.Failure = failure as StoreException ?? new StoreException(ErrorCode.Unavailable, $"The check has ended early: {failure.Message}");
            }
        }
    }

    private sealed class Job((KeyspaceId Keyspace, bool ReadsCopies) subject, FileCheckProgress progress)
    {
        private long _lastWaitedTicks;
        private volatile StoreException? _failure;

        public (KeyspaceId Keyspace, bool ReadsCopies) Subject => subject;

        public FileCheckProgress Progress => progress;

        public MonotonicTime LastWaited
        {
            get => new(Volatile.Read(ref _lastWaitedTicks));
            set => Volatile.Write(ref _lastWaitedTicks, value.Ticks);
        }

        public StoreException? Failure { get => _failure; set => _failure = value; }

        public bool HasEnded => progress.Report.IsDone || _failure is not null;
    }
}
