using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Numerics;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;
using OrleansStore.Contract.Collections;

namespace OrleansStore.Client.Http.Batches;

/// <summary>Puts many records under one request id. It throws only if a put has an unknown outcome. <see cref="Results"/> has the rest.</summary>
/// <remarks>
/// A retry has only the puts without a definite result. The puts of one bucket always succeed or fail together, so each bucket gets the same content again.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "End returns the buffer, unless an abandoned attempt may still read from it.")]
internal sealed class PutManyCall(PutBatch batch, WriteTicket ticket) : StoreCall<WriteOutcome>
{
    // The last error of each put that was not applied, and whether it may be that of another put.
    private readonly (StoreException? Error, bool IsSkipped)[] _failures = new (StoreException?, bool)[batch.Puts.Length];
    private int[] _open = [.. Enumerable.Range(0, batch.Puts.Length)];
    private PooledBuffer? _body;

    public override string Operation => "put-many";

    public override bool IsBulk => true;

    /// <summary>The result of each put after the call. Null means that it provably had no effect, and must be sent on its own.</summary>
    public PutResult?[] Results { get; } = new PutResult?[batch.Puts.Length];

    /// <summary>The number of buckets of the keyspace; null if no response had it.</summary>
    public int? BucketCount { get; private set; }

    /// <summary>False if the server is too old for batches.</summary>
    public bool IsSupported { get; private set; } = true;

    protected override bool HasLongAnswers => false;

    public override HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        if (_body is null)
        {
            // An abandoned attempt may still read from an earlier buffer, so that one is left to the garbage collector.
            var open = batch with { Puts = [.. _open.Select(index => batch.Puts[index])] };
            open.Write(_body = new PooledBuffer(open.Puts.Sum(static put => 128 + (PutBatch.SizeOf(put) * 4 / 3))));
        }

        var message = new HttpRequestMessage(HttpMethod.Post, endpoint.Address("/v1/batch/put")) { Content = new RequestBody(_body.Memory, RequestBody.Json) };
        return WriteCall.AddId(message, ticket);
    }

    public override WriteOutcome GiveUp(bool mayBeUnderWay, StoreException fault)
    {
        IsSupported = fault.Code != ErrorCode.NotFound;
        for (var i = 0; i < Results.Length; i++)
        {
            var (error, isSkipped) = _failures[i];
            Results[i] ??= error is { IsTransient: false }
                ? ResultOf(error, mayBeUnderWay, isOwn: !isSkipped)
                : ResultOf(fault.IsTransient ? error ?? fault : fault, mayBeUnderWay, isOwn: false);
        }

        return Summarize();
    }

    public override void End(bool mayBeInUse)
    {
        if (!mayBeInUse)
        {
            _body?.Dispose();
        }
    }

    protected override bool IsAnswer(HttpStatusCode status) => status == HttpStatusCode.OK;

    protected override async ValueTask<WriteOutcome?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        // The response to a write must be read whatever the limit for records is.
        var maxBytes = Math.Max(MaxAnswerBytes, 1024 * _open.Length);
        using var body = await AnswerBody.ReadPooledAsync(response.Content, maxBytes, cancellationToken).ConfigureAwait(false);
        var answer = ContractJson.Read<PutManyAnswer>(body.Span);
        if (answer.Results.Count != _open.Length || !BitOperations.IsPow2(answer.Buckets)
            || !answer.Results.All(static entry => entry is { Outcome: not null, Revision: not null } || WireNames.ParseErrorCode(entry.Code) is not null))
        {
            throw new FormatException("The response does not have one valid result for each put.");
        }

        BucketCount = answer.Buckets;
        for (var i = 0; i < _open.Length; i++)
        {
            Record(_open[i], answer.Results[i]);
        }

        return Summarize();
    }

    protected override Attempt<WriteOutcome> JudgeAnswer(WriteOutcome? answer)
    {
        int[] open = [.. _open.Where(index => Results[index] is null && _failures[index].Error!.IsTransient)];
        if (open.Length == 0)
        {
            // Only GiveUp knows whether an earlier attempt was lost, which decides what a refusal means.
            _open = open;
            return _failures.FirstOrDefault(static failure => failure.Error is not null).Error is { } refusal
                ? Attempt<WriteOutcome>.Refused(refusal)
                : Attempt<WriteOutcome>.Answered(answer);
        }

        (_open, _body) = (open, null);
        var errors = open.Select(index => _failures[index].Error!).ToList();
        return errors.Find(static error => error.Code == ErrorCode.OutcomeUnknown) is { } unknown
            ? Attempt<WriteOutcome>.Lost(Blame.Slow, unknown)
            : Attempt<WriteOutcome>.NotServed(errors[0].Code == ErrorCode.Unavailable ? Blame.Slow : Blame.Undecided, errors[0]);
    }

    private void Record(int index, PutResultEntry entry)
    {
        if (entry is { Outcome: { } outcome, Revision: { } revision })
        {
            Results[index] = new PutResult(new WriteOutcome.Applied(ticket.Id, revision, entry.Durability ?? 0, [outcome]));
            _failures[index] = default;
            return;
        }

        var code = WireNames.ParseErrorCode(entry.Code)!.Value;
        var isTransient = code is ErrorCode.Unavailable or ErrorCode.AccessStale or ErrorCode.Throttled or ErrorCode.DiskFull or ErrorCode.MemoryFull
            or ErrorCode.OutcomeUnknown;
        var error = new StoreException(code, entry.Detail ?? entry.Code!, isTransient) { Refusal = CollectionJson.ToRefusal(entry.Refusal) };
        _failures[index] = (error, entry.Skipped);
    }

    /// <param name="error">The error of the put's last attempt.</param>
    /// <param name="mayBeUnderWay">Whether an attempt has an unknown outcome.</param>
    /// <param name="isOwn">Whether the error is known to be that of this put.</param>
    private PutResult? ResultOf(StoreException error, bool mayBeUnderWay, bool isOwn) => error.Code switch
    {
        // A failed guard is decided in the log, so it applies to all attempts.
        ErrorCode.PreconditionFailed => isOwn ? new PutResult(new WriteOutcome.PreconditionFailed(ticket.Id, failedGuard: 0)) : null,
        _ when WriteTicket.IsUnknown(mayBeUnderWay, error) => new PutResult(ticket.GiveUp(mayBeUnderWay, error)),

        // A single put renews its token and its session, and passes a proxy that refuses the route of batches.
        ErrorCode.NotFound or ErrorCode.RequestExpired or ErrorCode.Unauthenticated when !error.IsTransient => null,
        _ => !isOwn && PutResult.IsOfOnePut(error) ? null : new PutResult(error),
    };

    private WriteOutcome.Applied Summarize() => Results.Select(static result => result?.Error).OfType<OutcomeUnknownException>().FirstOrDefault() is { } unknown
        ? throw unknown
        : new(ticket.Id, Revision.None, durableCopies: 0, operations: []);
}
