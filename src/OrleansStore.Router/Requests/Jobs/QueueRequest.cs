using System.Buffers.Text;
using OrleansStore.Contract.Jobs;
using OrleansStore.Names;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Jobs;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>A request for one queue. It needs its right on all keys of the queue, and its result is the answer that <see cref="QueueCall"/> lists.</summary>
/// <remarks>Arguments that are invalid throw a <see cref="Contract.MalformedJsonException"/> or a <see cref="StoreException"/>.</remarks>
internal abstract class QueueRequest(QueueCall call, RequestIdentity identity) : SupervisedRequest<object>
{
    private const int MaxRounds = 20;

    private RequestContext _context;

    public sealed override string? OperationName => null;

    public sealed override string AuditName => call.IsRead ? "read-queue" : "change-queue";

    public sealed override bool UsesRecords => true;

    protected QueueCall Call => call;

    protected QueueKeys Keys { get; } = new(call.Name);

    protected KeyspaceRouter Router { get; private set; } = null!;

    /// <summary>The same text for all attempts of one user's request with an id and the same content; null if it has no id.</summary>
    protected string? Fingerprint => identity.Id.Form == RequestIdForm.None ? null : field ??= QueueKeys.TokenFrom(
        [.. CoordinationSteps.BitsOf(identity.Id, _context.Principal), (byte)call.Action, .. Keys.All, .. QueueJson.Write(call.Body)]);

    public sealed override void RequireEntry(AccessCheck access) => access.Client();

    public sealed override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        access.Records(StoreAction.Scan, NamespaceId.Default, Keys.All);
        if (!call.IsRead)
        {
            access.Records(StoreAction.DeleteRange, NamespaceId.Default, Keys.All);
        }
    }

    public sealed override async ValueTask<object> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        (Router, _context) = (router, context with { Principal = InternalPrincipal.OnBehalfOf(context.Principal), Seen = null });
        var noted = call.Action == QueueAction.Claim ? router.QueueNames.NoteAsync(Keys.Name, context.Timeout / 10) : Task.CompletedTask;
        var answer = await RunAsync(CreateSteps(cancellationToken), cancellationToken);
        await noted;
        return answer;
    }

    protected abstract Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken);

    /// <summary>Returns steps whose timeout starts now.</summary>
    protected QueueSteps CreateSteps(CancellationToken cancellationToken) => new(Router.Queues, Keys, _context, cancellationToken);

    /// <summary>Makes a conditional change, and plans it again if its condition fails. Returns false if there is nothing to change.</summary>
    /// <remarks>All attempts of a request with an id give their rounds the same ids, so a later attempt learns the outcome of an earlier one.</remarks>
    /// <param name="steps">The queue.</param>
    /// <param name="anchor">A key in a bucket that every plan changes.</param>
    /// <param name="planAsync">Returns the change, or null for none.</param>
    protected async Task<bool> ChangeOnceAsync(QueueSteps steps, StoreKey anchor, Func<Task<Transaction?>> planAsync)
    {
        for (var round = 0; round < MaxRounds; round++)
        {
            var id = Fingerprint is null ? RequestId.None : RequestId.ForKey(FormattableString.Invariant($"job-{Fingerprint}-{round}"));
            var adds = call.Action is QueueAction.Enqueue or QueueAction.PutSchedule;
            WriteStatus? status = await planAsync() is { } change ? await steps.WriteAsync(change, adds, new RequestIdentity(id)) : null;
            if (status is not (null or WriteStatus.IdempotencyMismatch))
            {
                if (status != WriteStatus.NeverApplied && QueueSteps.IsApplied(status.Value))
                {
                    return true;
                }

                continue;
            }

            var earlier = Fingerprint is null ? OutcomeStatus.NeverApplied
                : (await Router.Service.GetOutcomeAsync(anchor, id, firstSent: null, steps.Context, CancellationToken.None)).Result.Status;
            if (earlier is OutcomeStatus.Applied || (status is null && earlier is OutcomeStatus.NeverApplied or OutcomeStatus.Expired))
            {
                return earlier == OutcomeStatus.Applied;
            }

            if (earlier is not (OutcomeStatus.Rejected or OutcomeStatus.NeverApplied))
            {
                throw RecordFailures.Of(WriteStatus.OutcomeUnknown);
            }
        }

        throw RecordFailures.Of(WriteStatus.Throttled);
    }

    /// <summary>Returns the keys of the jobs in a state, which is <c>due</c>, <c>delayed</c>, <c>waiting</c>, <c>running</c> or <c>dead</c>.</summary>
    protected (byte[] Prefix, byte[]? Start, byte[]? End) RangeOf(string? state, WallTime now) => state switch
    {
        "due" => (Keys.Waiting, null, QueueKeys.EndOfDue(Keys.Waiting, now)),
        "delayed" => (Keys.Waiting, QueueKeys.EndOfDue(Keys.Waiting, now), null),
        "waiting" => (Keys.Waiting, null, null),
        "running" => (Keys.Running, null, null),
        "dead" => (Keys.Dead, null, null),
        _ => throw Invalid("The state must be due, delayed, waiting, running or dead."),
    };

    /// <summary>Returns a position in a scan of the queue as text.</summary>
    protected string CursorAt(ReadOnlySpan<byte> position) => Base64Url.EncodeToString(position[Keys.All.Length..]);

    /// <summary>Returns the position that a cursor names; null if it is not from a scan with this prefix.</summary>
    protected byte[]? PositionOf(string cursor, byte[] prefix) => Base64Url.IsValid(cursor)
        && (byte[])[.. Keys.All, .. Base64Url.DecodeFromChars(cursor)] is { Length: <= StoreLimits.MaxKeyBytes + 1 } position
        && position.AsSpan().StartsWith(prefix) ? position : null;

    /// <summary>Returns the time that a delay or a time in a body names. A time in the past means now.</summary>
    protected static WallTime DueOf(TimeSpan? delay, WallTime? at, WallTime now) =>
        delay is not null && at is not null ? throw Invalid("Give either 'delay' or 'at'.")
        : at - now > StoreLimits.MaxTimeToLive ? throw Invalid("A job can be delayed by at most 100 years.")
        : at > now ? at.Value
        : now + (delay ?? TimeSpan.Zero);

    protected static string CheckId(string id) => LayerName.IsId(id) ? id : throw Invalid(LayerName.InvalidId);

    protected static StoreException Invalid(string message) => new(ErrorCode.BadRequest, message);
}
