using System.Buffers.Text;
using System.Text;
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

    // A program may pass a clock that only wraps that of its machine.
    private static readonly TimeSpan MaxClockDifference = TimeSpan.FromMinutes(1);

    private RequestContext _context;
    private bool _usesIntent;

    public sealed override string? OperationName => null;

    public sealed override string AuditName => call.IsRead ? "read-queue" : "change-queue";

    public sealed override bool UsesRecords => true;

    protected QueueCall Call => call;

    protected QueueKeys Keys { get; } = new(call.Name);

    protected KeyspaceRouter Router { get; private set; } = null!;

    /// <summary>The token of a new job. It is the same in all attempts of a request with an id, and in the group of that request's anchor.</summary>
    protected string NewToken => !HasId ? Router.Queues.CreateToken()
        : _usesIntent ? QueueKeys.InGroupOf(QueueKeys.TokenOf(OwnAnchor), Fingerprint)
        : Fingerprint;

    private string Fingerprint => field ??= QueueKeys.TokenFrom([.. CoordinationSteps.BitsOf(identity.Id, _context.Principal), .. Content]);

    private bool HasId => identity.Id.Form != RequestIdForm.None && call.NeedsId;

    private bool Adds => call.Action is QueueAction.Enqueue or QueueAction.PutSchedule;

    private byte[] Content => field ??= [(byte)call.Action, .. Keys.All, .. QueueJson.Write(call.Body)];

    private StoreKey OwnAnchor => QueueIntent.AnchorOf(Keys, identity.Id, _context.Principal);

    public sealed override void RequireEntry(AccessCheck access) => access.Client();

    public sealed override void RequireAccess(AccessCheck access)
    {
        access.OwnId(identity.Id);
        if (call.IsRead)
        {
            access.Records(StoreAction.Scan, NamespaceId.Default, Keys.All);
        }
        else
        {
            access.Queue(Keys.All, onlyEnqueues: call.Body is EnqueueBody { Id: null });
        }
    }

    public sealed override async ValueTask<object> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        (Router, _context) = (router, context with { Principal = InternalPrincipal.OnBehalfOf(context.Principal), Seen = null });
        var noted = call.Action == QueueAction.Claim ? router.QueueNames.NoteAsync(Keys.Name, context.Timeout / 10) : Task.CompletedTask;
        var steps = CreateSteps(cancellationToken);
        if (HasId && !router.Environment.KnowsIntents && router.Status.NotReadyReason is not null)
        {
            // A new silo learns the feature level of the store before its first read succeeds.
            _ = await steps.ReadAsync(OwnAnchor);
        }

        _usesIntent = HasId && router.Environment.KnowsIntents;
        if (call.Now is { } given && await steps.ReadClockAsync() is var now && (given - now).Duration() > MaxClockDifference)
        {
            throw Invalid(
                $"The request has the time {given}, but that of the store is {now}. Only a store for tests lets 'now' or a TimeProvider replace its time. "
                + "Use TestStore, or start the server with --allow-test-time.");
        }

        var answer = await RunAsync(steps, cancellationToken);
        await noted;
        return answer;
    }

    protected abstract Task<object> RunAsync(QueueSteps steps, CancellationToken cancellationToken);

    /// <summary>Returns steps whose timeout starts now.</summary>
    protected QueueSteps CreateSteps(CancellationToken cancellationToken) =>
        new(Router.Queues, Keys, _context, cancellationToken) { TestTime = Router.Options.AllowsTestTime ? call.Now : null };

    /// <summary>Returns the intent by which the buckets remember this request; null if it has no id, or if the store is at feature level 9.</summary>
    /// <param name="key">The key of the job that the request names; null for none.</param>
    protected QueueIntent? FindIntent(StoreKey? key = null) =>
        _usesIntent ? new(identity, [.. Content, .. Encoding.UTF8.GetBytes(call.Schedule)], key ?? OwnAnchor) : null;

    /// <summary>Makes a conditional change, and plans it again if its condition fails. A repetition of a request with an id gets the first decision.</summary>
    /// <param name="steps">The queue.</param>
    /// <param name="key">The key of the job that the request names; null for none.</param>
    /// <param name="planAsync">Returns the plan of a round, which is counted from 0.</param>
    /// <param name="atLevel9">Returns the arguments for <see cref="DerivedIds"/>; null if that level ignores the id.</param>
    /// <returns>The answer; null if the request has found nothing to change.</returns>
    protected async Task<T?> DecideAsync<T>(
        QueueSteps steps, StoreKey? key, Func<int, Task<Decision<T>>> planAsync, Func<(StoreKey Anchor, T Repeated)>? atLevel9)
        where T : class
    {
        var derived = HasId && atLevel9 is not null ? new DerivedIds(Router.BucketWriter, identity, Fingerprint, key ?? OwnAnchor) : null;
        if (_usesIntent || derived is null)
        {
            var intent = FindIntent(key);
            try
            {
                return await RepeatAsync<T>(async round =>
                {
                    var plan = await planAsync(round);
                    if (intent is not null)
                    {
                        return await intent.TryCommitAsync(steps, plan, Adds);
                    }

                    return plan.Write is null || QueueSteps.IsApplied((await steps.WriteAsync(plan.Write, Adds)).Status) ? plan : null;
                });
            }
            catch (StoreException mismatch) when (mismatch.Code == ErrorCode.IdempotencyMismatch && derived is not null)
            {
                // The first attempt may have been made before the upgrade was finalized.
            }
        }

        await derived.ReserveAsync(steps, hasTriedIntent: _usesIntent);
        _usesIntent = false;
        var (anchor, repeated) = atLevel9!();
        return await RepeatAsync<T>(async round => await derived.TryCommitAsync(steps, anchor, round, await planAsync(round), Adds, repeated));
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

    protected static string CheckId(string id) => LayerName.IsId(id) ? id : throw Invalid(LayerName.InvalidId);

    protected static StoreException Invalid(string message) => new(ErrorCode.BadRequest, message);

    private async Task<T?> RepeatAsync<T>(Func<int, Task<Decision<T>?>> tryCommitAsync)
        where T : class
    {
        var round = 0;
        try
        {
            for (; round < MaxRounds; round++)
            {
                if (await tryCommitAsync(round) is { } decided)
                {
                    return decided.Answer;
                }
            }

            throw RecordFailures.Of(WriteStatus.Throttled);
        }
        catch (StoreException failure) when (failure.IsTransient && _usesIntent && round > 0)
        {
            // The failure of the earlier plan is not remembered, so a delayed copy of that plan could still find its condition true.
            throw RecordFailures.Of(WriteStatus.OutcomeUnknown);
        }
    }
}
