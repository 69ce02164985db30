using System.Globalization;
using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Http.Requests;

/// <summary>A put of one record, with at most one condition that a header can express. The value is sent directly from the caller's memory.</summary>
internal sealed class PutCall : WriteCall
{
    private readonly Operation _put;
    private readonly string _target;
    private readonly string? _conditionHeader;
    private readonly string? _condition;

    private PutCall(WriteTicket ticket, Operation put, Guard? guard, Guard? held)
        : base(ticket, guard is null ? 0 : 1)
    {
        _put = put;
        string?[] parameters =
        [
            held is null ? null : $"lock={LockToken.OfKey(held.Key)}",
            put.Expiry.Kind == ExpiryKind.After ? string.Create(CultureInfo.InvariantCulture, $"ttl={put.Expiry.Milliseconds}ms") : null,
            put.Owner is { } lease ? $"lease={new LeaseId(lease.Id)}" : null,
        ];
        _target = KeyTarget.Of(put.Key.Bytes, string.Join('&', parameters.Where(static parameter => parameter is not null)));
        (_conditionHeader, _condition) = guard?.Kind switch
        {
            GuardKind.Exists => (HeaderNames.IfMatch, "*"),
            GuardKind.NotExists => (HeaderNames.IfNoneMatch, "*"),
            GuardKind.RevisionIn => (HeaderNames.IfMatch, TagsOf(guard)),
            GuardKind.RevisionNotIn => (HeaderNames.IfNoneMatch, TagsOf(guard)),
            _ => default((string?, string?)),
        };
    }

    public override string Operation => "put";

    public override bool IsMultiplexed => true;

    public override StoreKey? LeaderKey => _put.Key;

    /// <summary>Creates the call for a transaction; null if a plain put with a header cannot express it.</summary>
    public static PutCall? TryCreate(Transaction transaction, WriteTicket ticket)
    {
        if (transaction.IsExtended || transaction.NamesKeyspaces || transaction.UsesFiles || transaction.HasRoles
            || transaction.Operations is not [{ Kind: OperationKind.Put, WideFlags: 0 } put])
        {
            return null;
        }

        if (put.Expiry is { Kind: ExpiryKind.At, IsPermanent: false })
        {
            return null;
        }

        // A lock guard comes after the conditions.
        var held = transaction.Guards is [.., { Kind: GuardKind.HoldsLock } last] ? last : null;
        var conditions = transaction.Guards.Length - (held is null ? 0 : 1);
        var guard = conditions == 1 ? transaction.Guards[0] : null;
        return conditions == 0 || (guard is { Kind: not (GuardKind.ValueEquals or GuardKind.HoldsLock) } && guard.Key == put.Key)
            ? new PutCall(ticket, put, guard, held)
            : null;
    }

    protected override HttpRequestMessage CreateMessageWithoutId(Endpoint endpoint)
    {
        var message = new HttpRequestMessage(HttpMethod.Put, endpoint.Address(_target)) { Content = new RequestBody(_put.Value, _put.ContentType) };
        if (_conditionHeader is not null)
        {
            message.Headers.TryAddWithoutValidation(_conditionHeader, _condition);
        }

        if (_put.Expiry.IsPermanent)
        {
            message.Headers.TryAddWithoutValidation("Prefer", "ttl=never");
        }

        return message;
    }

    protected override bool IsAnswer(HttpStatusCode status) => status is HttpStatusCode.OK or HttpStatusCode.Created;

    protected override async ValueTask<WriteOutcome?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var body = await AnswerBody.ReadPooledAsync(response.Content, MaxAnswerBytes, cancellationToken).ConfigureAwait(false);
        var answer = WriteAnswer.Read(body.Span);
        var outcome = response.StatusCode == HttpStatusCode.Created ? OperationOutcome.Created : OperationOutcome.Replaced;
        return new WriteOutcome.Applied(Id, answer.Revision, answer.DurableCopies, [outcome]);
    }

    private static string TagsOf(Guard guard) => guard.Revisions is [var only]
        ? string.Create(CultureInfo.InvariantCulture, $"\"{only.Value}\"")
        : string.Join(',', guard.Revisions.Select(revision => string.Create(CultureInfo.InvariantCulture, $"\"{revision.Value}\"")));
}
