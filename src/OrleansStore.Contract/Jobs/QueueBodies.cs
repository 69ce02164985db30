using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Contract.Jobs;

/// <summary>A new job.</summary>
/// <param name="Value">Any JSON of at most 128 KiB.</param>
/// <param name="Delay">How long the job waits before it is due.</param>
/// <param name="At">When the job is due, in place of <c>delay</c>.</param>
/// <param name="Id">No job is added while another one with this id waits for its first attempt.</param>
internal sealed record EnqueueBody(
    [property: JsonConverter(typeof(RawJsonConverter))] JsonElement Value, TimeSpan? Delay = null, WallTime? At = null, string? Id = null);

/// <summary>The result of enqueuing a job.</summary>
/// <param name="Added">False if a job with the same id was waiting. That job keeps its value and its time.</param>
/// <param name="Token">The token of the new job, or of the waiting one.</param>
internal sealed record EnqueueAnswer(bool Added, string Token);

/// <summary>The request of a worker for due jobs.</summary>
/// <param name="Limit">The most jobs to claim, up to 100, or 64 with a request id; 1 by default. With 0, it only waits until a job is due.</param>
/// <param name="Wait">How long to wait for a due job, up to 60 s; not at all by default.</param>
/// <param name="Visibility">How long a claim lasts after each renewal, from 1 s to 1 day; 30 s by default.</param>
/// <param name="TimeLimit">How long an attempt may last in all, from 1 s to 30 days; unlimited by default.</param>
/// <param name="MaxAttempts">The attempts before a job is dead; 10 by default.</param>
/// <param name="RetryDelay">The delay after the first failure, up to 30 days; 5 s by default. It doubles with each further one.</param>
/// <param name="MaxRetryDelay">The delay at which the doubling ends, up to 30 days; 1 hour by default.</param>
/// <param name="Busy">Whether the worker's process is running other jobs of this queue.</param>
/// <param name="Through">Only jobs whose keys do not sort after this one are claimed.</param>
/// <param name="Now">Replaces the time of a store for tests.</param>
internal sealed record ClaimBody(
    int? Limit = null, TimeSpan? Wait = null, TimeSpan? Visibility = null, TimeSpan? TimeLimit = null, int? MaxAttempts = null, TimeSpan? RetryDelay = null,
    TimeSpan? MaxRetryDelay = null, bool Busy = false, StoreKey? Through = null, WallTime? Now = null);

/// <summary>The jobs that a worker has claimed.</summary>
/// <param name="Jobs">The jobs; none if the wait has ended without a due one.</param>
/// <param name="Alone">The job may have ended the process of its last worker, and has one attempt left. Claim no other while it runs.</param>
/// <param name="Drain">The next job must run alone. Finish the running jobs, and claim again without <c>busy</c>.</param>
/// <param name="Due">With the limit 0: a job is due.</param>
/// <param name="Now">With <c>due</c>: the time of the store.</param>
internal sealed record ClaimAnswer(IReadOnlyList<ClaimedJob> Jobs, bool Alone = false, bool Drain = false, bool Due = false, WallTime? Now = null);

/// <summary>The note of a claim, by which a repetition finds its jobs. This is a stored format.</summary>
/// <param name="Start">The part after <c>running/</c> with which all its receipts begin.</param>
/// <param name="Alone">As in the answer.</param>
internal sealed record ClaimNote(string Start, bool Alone);

/// <summary>One attempt at a job.</summary>
/// <param name="Key">The receipt of this attempt, which is the percent-encoded key of its record.</param>
/// <param name="Token">Identifies the job in all its attempts, so it can be an idempotency key.</param>
/// <param name="Id">The id that the job was given, or else its token.</param>
/// <param name="Attempt">The number of this attempt, from 1.</param>
/// <param name="EnqueuedAt">When the job was enqueued.</param>
/// <param name="Value">The value.</param>
/// <param name="Trace">The W3C trace parent of the enqueuing caller.</param>
/// <param name="ScheduledFor">The time of the schedule that this job is for, however late it runs.</param>
internal sealed record ClaimedJob(
    StoreKey Key, string Token, string Id, int Attempt, DateTimeOffset EnqueuedAt, [property: JsonConverter(typeof(RawJsonConverter))] JsonElement Value,
    string? Trace = null, WallTime? ScheduledFor = null);

/// <summary>Names a running attempt.</summary>
/// <param name="Key">The receipt from the claim.</param>
/// <param name="Now">Replaces the time of a store for tests.</param>
internal sealed record ReceiptBody(StoreKey Key, WallTime? Now = null);

/// <summary>The failure of an attempt.</summary>
/// <param name="Key">The receipt from the claim.</param>
/// <param name="Error">The error message. Its first 2,000 characters are kept.</param>
/// <param name="Permanent">Whether the job is dead at once, because another attempt cannot succeed.</param>
/// <param name="Now">Replaces the time of a store for tests.</param>
internal sealed record FailBody(StoreKey Key, string Error, bool Permanent = false, WallTime? Now = null);

/// <summary>The state of a job after a request for its attempt.</summary>
/// <param name="State"><c>running</c>, <c>completed</c>, <c>waiting</c> or <c>dead</c>; <c>ended</c> for a repetition at feature level 9.</param>
/// <param name="At">When the claim of a running job ends, or when a waiting one is due.</param>
internal sealed record AttemptAnswer(string State, WallTime? At = null);

/// <summary>Selects the jobs to cancel, retry or reschedule. Give one of <c>key</c>, <c>id</c> and <c>state</c>.</summary>
/// <param name="Key">The key of a job, from a list.</param>
/// <param name="Id">The id of a job that waits for its first attempt.</param>
/// <param name="State">All jobs that are <c>due</c>, <c>delayed</c>, <c>waiting</c> (both of these), <c>running</c> or <c>dead</c>.</param>
/// <param name="Through">With <c>state</c>: the value from the previous answer.</param>
/// <param name="Delay">Only for rescheduling: how long the jobs wait from now.</param>
/// <param name="At">Only for rescheduling: when the jobs are due.</param>
/// <param name="Now">Replaces the time of a store for tests.</param>
internal sealed record SelectionBody(
    StoreKey? Key = null, string? Id = null, string? State = null, string? Through = null, TimeSpan? Delay = null, WallTime? At = null, WallTime? Now = null);

/// <summary>The result of cancelling, retrying or rescheduling jobs.</summary>
/// <param name="Count">How many jobs this request has changed.</param>
/// <param name="Through">Present if more jobs are left. Repeat the request with it.</param>
internal sealed record SelectionAnswer(int Count, string? Through = null);

/// <summary>The query of a request that reads a list or the counts.</summary>
/// <param name="Filter">The state of the jobs, or the prefix of the names of the queues.</param>
/// <param name="Cursor">The position from the previous page.</param>
/// <param name="Limit">The most items of a page.</param>
/// <param name="Now">Replaces the time of a store for tests.</param>
internal sealed record QueueQuery(string? Filter = null, string? Cursor = null, int Limit = 100, WallTime? Now = null);

/// <summary>A page of the queues that the caller may read.</summary>
/// <param name="Items">Their names, in order.</param>
/// <param name="Next">The cursor of the next page; null on the last page.</param>
internal sealed record QueuesAnswer(IReadOnlyList<string> Items, string? Next);

/// <summary>The size of a queue. A job that moves meanwhile may count twice or not at all.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Due">The jobs that wait for a worker, including those whose claim has expired.</param>
/// <param name="Delayed">The jobs that wait for their time.</param>
/// <param name="Running">The jobs that a worker holds.</param>
/// <param name="Dead">The jobs that have used up their attempts.</param>
/// <param name="OldestAge">How long the first due job has been due.</param>
internal sealed record QueueAnswer(string Name, long Due, long Delayed, long Running, long Dead, TimeSpan OldestAge);

/// <summary>A page of jobs in the order of their times. It may be short, and still not be the last.</summary>
/// <param name="Items">The jobs.</param>
/// <param name="Next">The cursor of the next page; null on the last page.</param>
internal sealed record JobsAnswer(IReadOnlyList<JobEntry> Items, string? Next);

/// <summary>A job in a list.</summary>
/// <param name="Key">The percent-encoded key of its record. It changes when the job moves.</param>
/// <param name="Token">Identifies the job in all its states.</param>
/// <param name="State"><c>due</c>, <c>delayed</c>, <c>running</c> or <c>dead</c>.</param>
/// <param name="At">When the job is due, when its claim ends, or when it died.</param>
/// <param name="Attempts">The attempts that have started.</param>
/// <param name="Value">The value; the text of the record if that is not a job.</param>
/// <param name="Id">The id that the job was given, or else its token. It is missing if the record is not a job.</param>
/// <param name="EnqueuedAt">When the job was enqueued, if that is known.</param>
/// <param name="Error">Why the last attempt failed.</param>
/// <param name="ScheduledFor">The time of the schedule that this job is for.</param>
internal sealed record JobEntry(
    StoreKey Key, string Token, string State, WallTime At, int Attempts, [property: JsonConverter(typeof(RawJsonConverter))] JsonElement Value,
    string? Id = null, DateTimeOffset? EnqueuedAt = null, string? Error = null, WallTime? ScheduledFor = null);
