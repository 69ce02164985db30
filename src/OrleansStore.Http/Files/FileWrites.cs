using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.KeyValue;
using OrleansStore.Http.Leases;
using OrleansStore.Http.Locks;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Files;

/// <summary>The steps that all requests share that change the name of a file.</summary>
internal static class FileWrites
{
    /// <summary>The query parameters of a request that writes a file.</summary>
    public static readonly string[] Parameters = [LockTarget.TokenParameter, "ttl", LeaseTarget.Parameter];

    /// <summary>Reads the conditions, the locks, the lifetime and the idempotency key.</summary>
    /// <exception cref="ProblemException">One of them is invalid.</exception>
    public static FileTerms ReadTerms(Exchange exchange, FileQuery query)
    {
        _ = RequestConditions.TryRead(exchange.Headers, out var conditions, out var problem);
        ProblemException.ThrowIfAny(problem ?? RequestHeaders.ReadIdentity(exchange));
        ProblemException.ThrowIfAny(LockParameter.Read(query[LockTarget.TokenParameter], out var locks));
        var (ifMatch, ifNoneMatch) = conditions;
        return new FileTerms
        {
            MustExist = ifMatch.IsAny,
            MustNotExist = ifMatch.IsNone || ifNoneMatch.IsAny,
            RevisionIn = ifMatch is { IsGiven: true, IsAny: false, IsNone: false } ? ifMatch.Revisions : null,
            RevisionNotIn = ifNoneMatch.IsGiven ? ifNoneMatch.Revisions : [],
            Locks = locks,
            Expiry = query["ttl"] is not { } timeToLive ? Expiry.Never
                : DurationText.TryReadTimeToLive(timeToLive, out var expiry) ? expiry
                : throw ProblemException.BadRequest(KeyRequest.InvalidTimeToLive),
            Lease = query[LeaseTarget.Parameter] is not { } id ? null
                : LeaseId.TryParse(id, out var lease) ? lease
                : throw ProblemException.BadRequest(LeaseTarget.Mistake),
            IdempotencyKey = exchange.Identity.Id.Form != RequestIdForm.Session
                ? exchange.Identity.Id.Key
                : throw ProblemException.BadRequest($"A write of a file cannot use a session. Send {HeaderNames.IdempotencyKey} instead."),
        };
    }

    /// <summary>Executes a request, and responds with its result. If a condition failed, the response has the ETag of the present file.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="request">The change.</param>
    /// <param name="hasBody">Whether the request reads a <see cref="FileBodyStream"/>. It cannot take effect before that has ended.</param>
    public static async Task RunAsync(Exchange exchange, NameRequest request, bool hasBody = false)
    {
        FileWriteResult result;
        try
        {
            result = await exchange.ExecuteAsync(request, isWrite: !hasBody);
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.PreconditionFailed)
        {
            if (await PresentRecord.FindRevisionAsync(exchange, request.Name) is { Value: > 0 } present)
            {
                exchange.Response.Headers.ETag = Texts.EntityTag(present);
            }

            exchange.Identify(request.Bucket, RequestId.None);
            await Reply.ProblemAsync(exchange, ProblemDetails.Of(refusal, isWrite: true));
            return;
        }

        exchange.Identify(request.Bucket, RequestId.None);
        if (request is DeleteFileRequest)
        {
            await Reply.NoContentAsync(exchange);
            return;
        }

        // The revision of a write over several buckets can be unknown, and the tag "0" would mean that there is no file.
        if (result.File.Revision != Revision.None)
        {
            exchange.Response.Headers.ETag = Texts.EntityTag(result.File.Revision);
        }

        var status = result.Created ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        await Reply.JsonAsync(exchange, result.ToAnswer(request.Bucket, exchange.RequestId), status);
    }
}
