using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Client;
using OrleansStore.Queues.Records;
using OrleansStore.Queues.Workers;

namespace OrleansStore.Queues;

/// <summary>A queue of jobs. Each job is handled at least once, roughly in the order of their times. Safe for concurrent use.</summary>
/// <remarks>Writes throw the <see cref="StoreException"/>s of <c>TransactAsync</c>.</remarks>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed class JobQueue<T>
{
    private readonly StoredQueue _queue;
    private readonly IValueSerializer<T> _serializer;

    internal JobQueue(StoredQueue queue, IValueSerializer<T> serializer) => (_queue, _serializer) = (queue, serializer);

    /// <summary>The name of the queue.</summary>
    public string Name => _queue.Keys.Name;

    /// <summary>Returns the queue within a transaction, which may belong to any keyspace or namespace of the same store.</summary>
    public QueueTransaction<T> In(StoreTransaction transaction) =>
        new(_queue, _serializer, transaction ?? throw new ArgumentNullException(nameof(transaction)));

    /// <inheritdoc cref="QueueTransaction{T}.EnqueueAsync"/>
    public ValueTask<bool> EnqueueAsync(T value, TimeSpan delay = default, string? id = null, CancellationToken cancellationToken = default) =>
        _queue.Store.TransactAsync(transaction => In(transaction).EnqueueAsync(value, delay, id, cancellationToken), cancellationToken);

    /// <summary>Adds a job that is due at once.</summary>
    [OverloadResolutionPriority(-1)]
    public ValueTask<bool> EnqueueAsync(T value, CancellationToken cancellationToken) => EnqueueAsync(value, default, id: null, cancellationToken);

    /// <summary>Runs a worker until it is stopped. It outlasts outages of the store. Any number of workers can share a queue.</summary>
    /// <param name="handler">
    /// Makes one attempt, on the thread pool. Returning completes the job, and an exception lets it run again later. The token is cancelled if the worker stops
    /// or loses its claim.
    /// </param>
    /// <param name="options">The concurrency and the retries; null for the defaults.</param>
    /// <param name="cancellationToken">Stops the worker. It waits for its handlers, releases the jobs that they give up, and then returns normally.</param>
    /// <exception cref="StoreException">The worker has no valid credential or lacks a right, or the keyspace does not exist.</exception>
    public Task ProcessAsync(Func<Job<T>, CancellationToken, Task> handler, WorkerOptions? options = null, CancellationToken cancellationToken = default) =>
        new Worker(_queue, options ??= new(), RunnerOf(handler, options)).RunAsync(cancellationToken);

    /// <summary>Runs a worker with the default options.</summary>
    [OverloadResolutionPriority(-1)]
    public Task ProcessAsync(Func<Job<T>, CancellationToken, Task> handler, CancellationToken cancellationToken) =>
        ProcessAsync(handler, options: null, cancellationToken);

    /// <summary>Makes one attempt at each job that is due now, and returns the number of attempts. It suits tests and scheduled programs.</summary>
    /// <inheritdoc cref="ProcessAsync(Func{Job{T}, CancellationToken, Task}, WorkerOptions?, CancellationToken)" path="/param[@name!='cancellationToken']"/>
    /// <exception cref="StoreException">The store did not answer in time, or refused a request.</exception>
    public async Task<int> ProcessDueAsync(
        Func<Job<T>, CancellationToken, Task> handler, WorkerOptions? options = null, CancellationToken cancellationToken = default)
    {
        var (runner, attempts) = (RunnerOf(handler, options ??= new()), 0);
        var parallelism = new ParallelOptions { MaxDegreeOfParallelism = options.Concurrency, CancellationToken = cancellationToken };

        // Waiting jobs come first, so that a job whose attempt fails here is not found again below the other prefix.
        var end = _queue.Clock.GetUtcNow().AddTicks(1);
        foreach (var prefix in new[] { _queue.Keys.Waiting, _queue.Keys.Running })
        {
            var due = ScanOptions.OfPrefix(prefix) with { End = Encoding.UTF8.GetBytes(QueueKeys.At(prefix, end)), IncludeValues = false };
            await Parallel.ForEachAsync(_queue.Store.ScanAsync(due, cancellationToken), parallelism, async (item, stop) =>
                Interlocked.Add(ref attempts, await runner.RunAsync(item.Key, stop).ConfigureAwait(false) ? 1 : 0)).ConfigureAwait(false);
        }

        return attempts;
    }

    /// <summary>Counts the jobs.</summary>
    public ValueTask<QueueStatistics> GetStatisticsAsync(CancellationToken cancellationToken = default) => _queue.GetStatisticsAsync(cancellationToken);

    /// <summary>Reads one page of the dead letters, the oldest first.</summary>
    /// <param name="limit">The number of letters in the page, from 1 to 1,000.</param>
    /// <param name="cursor">The cursor from the previous page; null or empty for the first.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">The limit is out of range, or the cursor is from another list.</exception>
    public async ValueTask<StorePage<DeadLetter<T>>> ListDeadLettersAsync(int limit = 100, string? cursor = null, CancellationToken cancellationToken = default)
    {
        var page = await _queue.Store.ScanPageAsync(_queue.Keys.Dead, limit, cursor, options: null, cancellationToken).ConfigureAwait(false);
        return new([.. page.Items.Select(ToDeadLetter)], page.NextCursor);
    }

    /// <summary>Makes a dead letter a due job with all its attempts. Returns false if there is no such letter.</summary>
    /// <param name="id">The <see cref="DeadLetter{T}.Id"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public ValueTask<bool> RetryDeadLetterAsync(string id, CancellationToken cancellationToken = default) => RemoveAsync(id, retries: true, cancellationToken);

    /// <summary>Deletes a dead letter. Returns false if there is no such letter.</summary>
    /// <inheritdoc cref="RetryDeadLetterAsync"/>
    public ValueTask<bool> DeleteDeadLetterAsync(string id, CancellationToken cancellationToken = default) =>
        RemoveAsync(id, retries: false, cancellationToken);

    private JobRunner RunnerOf(Func<Job<T>, CancellationToken, Task> handler, WorkerOptions options)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return new JobRunner(_queue, options, (claim, cancellationToken) => handler(new Job<T>(claim, Read(claim.Record)), cancellationToken));
    }

    private T Read(JobRecord record) => _serializer.Deserialize(Encoding.UTF8.GetBytes(record.Value.GetRawText()));

    private DeadLetter<T> ToDeadLetter(StoreItem item)
    {
        var (id, failedAt) = (item.Key.GetText()[_queue.Keys.Dead.Length..], QueueKeys.TimeOf(_queue.Keys.Dead, item.Key));
        if (JobRecord.TryParse(item) is not { } record)
        {
            return new(id, JobId: null, Value: default, item.GetText(), Attempts: 0, "The record is not a job.", failedAt);
        }

        var letter = new DeadLetter<T>(id, record.Id, Value: default, record.Value.GetRawText(), record.Attempts, record.Error ?? "", failedAt);
        try
        {
            return letter with { Value = Read(record) };
        }
        catch (Exception error)
        {
            // A constructor or converter can throw anything, and one such letter must not hide the others.
            return letter.Error.Contains(error.Message, StringComparison.Ordinal) ? letter : letter with { Error = $"{letter.Error} {error.Message}" };
        }
    }

    private ValueTask<bool> RemoveAsync(string id, bool retries, CancellationToken cancellationToken) => _queue.Store.TransactAsync(
        async transaction =>
        {
            if (await transaction.GetAsync(_queue.Keys.DeadLetter(id), cancellationToken).ConfigureAwait(false) is not { } item)
            {
                return false;
            }

            transaction.Delete(item.Key);
            if (retries)
            {
                var record = JobRecord.TryParse(item) ?? throw new FormatException($"The dead letter '{id}' is not a job, so it can only be deleted.");
                transaction.Then((record with { Attempts = 0, Error = null }).PutAt(QueueKeys.New(_queue.Keys.Waiting, _queue.Clock.GetUtcNow())));
            }

            return true;
        },
        cancellationToken);
}
