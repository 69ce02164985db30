using System.Runtime.CompilerServices;
using System.Text;
using OrleansStore.Client;
using OrleansStore.Contract.Jobs;
using OrleansStore.Names;
using OrleansStore.Queues.Records;
using OrleansStore.Queues.Workers;

namespace OrleansStore.Queues;

/// <summary>A queue of jobs. Each job is handled at least once, roughly in the order of their times. Safe for concurrent use.</summary>
/// <remarks>Writes throw the <see cref="StoreException"/>s of <c>TransactAsync</c>.</remarks>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed class JobQueue<T>
{
    private readonly StoredQueue _queue;
    private readonly JobValues<T> _values;

    internal JobQueue(StoredQueue queue, JobValues<T> values) => (_queue, _values) = (queue, values);

    /// <summary>The name of the queue.</summary>
    public string Name => _queue.Keys.Name;

    /// <summary>Returns the queue within a transaction, which may belong to any keyspace or namespace of the same store.</summary>
    public QueueTransaction<T> In(StoreTransaction transaction) =>
        new(_queue, _values, transaction ?? throw new ArgumentNullException(nameof(transaction)));

    /// <inheritdoc cref="QueueTransaction{T}.EnqueueAsync"/>
    public async ValueTask<bool> EnqueueAsync(T value, TimeSpan delay = default, string? id = null, CancellationToken cancellationToken = default) =>
        id is null
            ? await _queue.Store.TransactAsync(round => In(round).EnqueueAsync(value, delay, id, cancellationToken), cancellationToken).ConfigureAwait(false)
            : await _queue.EnqueueOnceAsync(_values.CreateStep(_queue, value, id, delay), cancellationToken).ConfigureAwait(false);

    /// <summary>Adds a job that is due at once.</summary>
    [OverloadResolutionPriority(-1)]
    public ValueTask<bool> EnqueueAsync(T value, CancellationToken cancellationToken) => EnqueueAsync(value, default, id: null, cancellationToken);

    /// <summary>Adds up to 10,000 jobs, much faster than one by one. The call is not atomic.</summary>
    /// <param name="values">The values. Nothing is added if one is too large.</param>
    /// <param name="delay">How long the jobs wait before they are due.</param>
    /// <param name="cancellationToken">Cancels the call. Any of the jobs may still be added.</param>
    /// <exception cref="PutManyException">Not all jobs were added. The exception has a result for each value.</exception>
    public async ValueTask EnqueueManyAsync(IEnumerable<T> values, TimeSpan delay = default, CancellationToken cancellationToken = default) =>
        await _queue.EnqueueManyAsync(values.Select(value => _values.CreateStep(_queue, value, id: null, delay)), cancellationToken).ConfigureAwait(false);

    /// <summary>Adds a job at each time of a cron expression, or changes such a schedule. Calling it again with the same times keeps the next one.</summary>
    /// <param name="id">Names the schedule, and is the id of its jobs.</param>
    /// <param name="cron">Five fields such as <c>0 7 * * MON-FRI</c>, or six if the first is the second.</param>
    /// <param name="value">The value of each job.</param>
    /// <param name="zone">An IANA time zone such as <c>Europe/Paris</c>; null for UTC.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">An argument is invalid, or the queue has 1,000 schedules.</exception>
    public ValueTask<JobSchedule> ScheduleAsync(string id, string cron, T value, string? zone = null, CancellationToken cancellationToken = default) =>
        PutScheduleAsync(id, new ScheduleBody(_values.Write(value), cron, zone, Now: _queue.OwnTime), cancellationToken);

    /// <summary>Adds a job after each interval from now on, or changes such a schedule. Calling it again with the same interval keeps the next time.</summary>
    /// <param name="id">Names the schedule, and is the id of its jobs.</param>
    /// <param name="interval">From 1 s to 366 days.</param>
    /// <param name="value">The value of each job.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">An argument is invalid, or the queue has 1,000 schedules.</exception>
    public ValueTask<JobSchedule> ScheduleAsync(string id, TimeSpan interval, T value, CancellationToken cancellationToken = default) =>
        PutScheduleAsync(id, new ScheduleBody(_values.Write(value), Every: interval, Now: _queue.OwnTime), cancellationToken);

    /// <summary>Deletes a schedule. The jobs that it has added stay. Returns false if there is no such schedule.</summary>
    public ValueTask<bool> UnscheduleAsync(string id, CancellationToken cancellationToken = default) =>
        _queue.TryChangeAsync(QueueAction.DeleteSchedule, new QueueQuery(), cancellationToken, LayerName.CheckId(id));

    /// <summary>Reads one page of the schedules, in the order of their ids.</summary>
    /// <inheritdoc cref="ListDeadLettersAsync"/>
    public async ValueTask<StorePage<JobSchedule>> ListSchedulesAsync(int limit = 100, string? cursor = null, CancellationToken cancellationToken = default)
    {
        var page = await _queue.CallAsync<SchedulesAnswer>(QueueAction.ListSchedules, QueryOf(state: null, limit, cursor), cancellationToken)
            .ConfigureAwait(false);
        return new([.. page.Items.Select(ToSchedule)], page.Next);
    }

    /// <summary>Deletes the job with an id that waits for its first attempt. Returns false if there is none.</summary>
    public ValueTask<bool> CancelAsync(string id, CancellationToken cancellationToken = default) =>
        _queue.TryChangeAsync(QueueAction.Cancel, new SelectionBody(Id: LayerName.CheckId(id)), cancellationToken);

    /// <summary>Deletes a job in any state. A running handler is cancelled at its next renewal. Returns false if it has moved.</summary>
    public ValueTask<bool> CancelAsync(ListedJob<T> job, CancellationToken cancellationToken = default) =>
        _queue.TryChangeAsync(QueueAction.Cancel, new SelectionBody(KeyOf(job)), cancellationToken);

    /// <summary>Makes the job with an id, which waits for its first attempt, due after a delay from now. Returns false if there is none.</summary>
    public ValueTask<bool> RescheduleAsync(string id, TimeSpan delay, CancellationToken cancellationToken = default) =>
        RescheduleAsync(new SelectionBody(Id: LayerName.CheckId(id)), delay, cancellationToken);

    /// <summary>Makes a waiting or dead job due after a delay from now. A dead one gets all its attempts back. Returns false if it has moved.</summary>
    public ValueTask<bool> RescheduleAsync(ListedJob<T> job, TimeSpan delay, CancellationToken cancellationToken = default) =>
        RescheduleAsync(new SelectionBody(KeyOf(job)), delay, cancellationToken);

    /// <summary>Runs a worker until it is stopped. It outlasts outages of the store. Any number of workers can share a queue.</summary>
    /// <param name="handler">
    /// Makes one attempt, on the thread pool. Returning completes the job, and an exception lets it run again later. The token is cancelled if the worker stops
    /// or loses its claim, and at the time limit.
    /// </param>
    /// <param name="options">The concurrency and the retries; null for the defaults.</param>
    /// <param name="cancellationToken">Stops the worker. It waits for its handlers, releases the jobs that they give up, and then returns normally.</param>
    /// <exception cref="StoreException">The worker has no valid credential or lacks a right, or the keyspace does not exist.</exception>
    public Task ProcessAsync(Func<Job<T>, CancellationToken, Task> handler, WorkerOptions? options = null, CancellationToken cancellationToken = default) =>
        WorkerOf(handler, options ?? new()).RunAsync(cancellationToken);

    /// <summary>Runs a worker with the default options.</summary>
    [OverloadResolutionPriority(-1)]
    public Task ProcessAsync(Func<Job<T>, CancellationToken, Task> handler, CancellationToken cancellationToken) =>
        ProcessAsync(handler, options: null, cancellationToken);

    /// <summary>Makes one attempt at each job that is due now, and returns the number of attempts. It suits tests and scheduled programs.</summary>
    /// <inheritdoc cref="ProcessAsync(Func{Job{T}, CancellationToken, Task}, WorkerOptions?, CancellationToken)" path="/param[@name!='cancellationToken']"/>
    /// <exception cref="StoreException">The store did not answer in time, or refused a request.</exception>
    public Task<int> ProcessDueAsync(
        Func<Job<T>, CancellationToken, Task> handler, WorkerOptions? options = null, CancellationToken cancellationToken = default) =>
        WorkerOf(handler, options ?? new()).RunDueAsync(cancellationToken);

    /// <summary>Counts the jobs.</summary>
    public ValueTask<QueueStatistics> GetStatisticsAsync(CancellationToken cancellationToken = default) => _queue.GetStatisticsAsync(cancellationToken);

    /// <summary>Reads one page of the jobs in a state, in the order of their times.</summary>
    /// <param name="state">The state.</param>
    /// <param name="limit">The most jobs in the page, from 1 to 1,000. A page of large jobs has fewer.</param>
    /// <param name="cursor">The cursor from the previous page; null or empty for the first.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">The limit is out of range, or the cursor is from another list.</exception>
    public async ValueTask<StorePage<ListedJob<T>>> ListAsync(
        JobState state, int limit = 100, string? cursor = null, CancellationToken cancellationToken = default)
    {
        var query = QueryOf(state.ToString().ToLowerInvariant(), limit, cursor) with { Now = _queue.OwnTime };
        var page = await _queue.CallAsync<JobsAnswer>(QueueAction.ListJobs, query, cancellationToken).ConfigureAwait(false);
        return new([.. page.Items.Select(ToListed)], page.Next);
    }

    /// <summary>Reads one page of the dead letters, the oldest first.</summary>
    /// <param name="limit">The most items in the page, from 1 to 1,000.</param>
    /// <param name="cursor">The cursor from the previous page; null or empty for the first.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="ArgumentException">The limit is out of range, or the cursor is from another list.</exception>
    public async ValueTask<StorePage<DeadLetter<T>>> ListDeadLettersAsync(int limit = 100, string? cursor = null, CancellationToken cancellationToken = default)
    {
        var page = await ListAsync(JobState.Dead, limit, cursor, cancellationToken).ConfigureAwait(false);
        return new([.. page.Items.Select(ToDeadLetter)], page.NextCursor);
    }

    /// <summary>Makes a dead letter a due job with all its attempts. Returns false if there is no such letter.</summary>
    /// <param name="id">The <see cref="DeadLetter{T}.Id"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public ValueTask<bool> RetryDeadLetterAsync(string id, CancellationToken cancellationToken = default) =>
        _queue.TryChangeAsync(QueueAction.Retry, SelectDeadLetter(id), cancellationToken);

    /// <summary>Deletes a dead letter. Returns false if there is no such letter.</summary>
    /// <inheritdoc cref="RetryDeadLetterAsync"/>
    public ValueTask<bool> DeleteDeadLetterAsync(string id, CancellationToken cancellationToken = default) =>
        _queue.TryChangeAsync(QueueAction.Cancel, SelectDeadLetter(id), cancellationToken);

    private static StoreKey KeyOf(ListedJob<T> job) => job?.Key ?? throw new ArgumentNullException(nameof(job));

    private static QueueQuery QueryOf(string? state, int limit, string? cursor) => limit is >= 1 and <= ScanRequest.MaxLimit
        ? new(state, cursor is "" ? null : cursor, limit)
        : throw new ArgumentOutOfRangeException(nameof(limit), limit, $"The limit is from 1 to {ScanRequest.MaxLimit}.");

    private static JobSchedule ToSchedule(ScheduleEntry entry) =>
        new(entry.Id, entry.Cron, entry.Zone, entry.Every, QueueKeys.ToDate(entry.Next)) { Error = entry.Error };

    private Worker WorkerOf(Func<Job<T>, CancellationToken, Task> handler, WorkerOptions options)
    {
        ArgumentNullException.ThrowIfNull(handler);
        return new(_queue, options, new JobRunner(_queue, options, (claim, token) => handler(new Job<T>(claim, _values.Read(claim.Job.Value)), token)));
    }

    private async ValueTask<JobSchedule> PutScheduleAsync(string id, ScheduleBody body, CancellationToken cancellationToken) =>
        ToSchedule(await _queue.CallAsync<ScheduleEntry>(QueueAction.PutSchedule, body, cancellationToken, LayerName.CheckId(id)).ConfigureAwait(false));

    private ValueTask<bool> RescheduleAsync(SelectionBody job, TimeSpan delay, CancellationToken cancellationToken) => _queue.TryChangeAsync(
        QueueAction.Reschedule, job with { Delay = delay > TimeSpan.Zero ? delay : TimeSpan.Zero, Now = _queue.OwnTime }, cancellationToken);

    private SelectionBody SelectDeadLetter(string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        return new(_queue.ToKeyspace(new StoreKey(NamespaceId.Default, (byte[])[.. _queue.Keys.Dead, .. Encoding.UTF8.GetBytes(id)])), Now: _queue.OwnTime);
    }

    private ListedJob<T> ToListed(JobEntry entry)
    {
        var (value, error) = entry.Id is null ? (default, entry.Error) : _values.TryRead(entry.Value, entry.Error);
        return new(entry.Key)
        {
            Id = entry.Id,
            Token = entry.Token,
            Value = value,
            Time = QueueKeys.ToDate(entry.At),
            Attempts = entry.Attempts,
            Error = error,
            Json = entry.Id is null ? entry.Value.GetString()! : entry.Value.GetRawText(),
        };
    }

    private DeadLetter<T> ToDeadLetter(ListedJob<T> job) => new(
        Encoding.UTF8.GetString(_queue.ToView(job.Key).Bytes.Span[_queue.Keys.Dead.Length..]), job.Id, job.Value, job.Json, job.Attempts, job.Error ?? "",
        job.Time);
}
