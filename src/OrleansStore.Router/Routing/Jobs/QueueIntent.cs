using System.Buffers.Binary;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Sessions;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Commits the decision of a request under the caller's id, so that the buckets remember it as they remember a put.</summary>
/// <remarks>The note of its <see cref="Intent"/> is the status in one byte, followed by the answer as JSON. This is a stored format.</remarks>
/// <param name="identity">The caller's id.</param>
/// <param name="content">The action, the queue and the body.</param>
/// <param name="anchor">The key that all plans of the request share.</param>
internal sealed class QueueIntent(RequestIdentity identity, byte[] content, StoreKey anchor)
{
    private readonly UInt128 _content = BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(content));

    /// <summary>Returns the anchor of a request that names no job's key. No record has this key, and consecutive requests of a session share it.</summary>
    public static StoreKey AnchorOf(QueueKeys keys, RequestId id, ClaimsPrincipal principal)
    {
        var scoped = RequestScope.Of(principal).Apply(id);
        var text = scoped.Key ?? FormattableString.Invariant($"{scoped.Session}:{scoped.Sequence / QueueKeys.GroupSize}");
        return QueueKeys.JobAt(keys.All, start: "", QueueKeys.TokenFrom(Encoding.UTF8.GetBytes(text)));
    }

    /// <summary>Calls a request rejected if it was decided without a change. The bucket has applied a transaction that only remembers the answer.</summary>
    public static OutcomeResult Explain(OutcomeResult outcome) =>
        outcome.Result is { Note: [var noted, ..] } result && (WriteStatus)noted is var status and not WriteStatus.Applied
            ? new(OutcomeStatus.Rejected, new WriteResult(status, result.Revision) { FailedGuard = status == WriteStatus.PreconditionFailed ? 0 : null })
            : outcome;

    /// <summary>Returns the error for a write under the caller's id that has returned no answer.</summary>
    public static StoreException FailureOf(WriteStatus status) => status switch
    {
        WriteStatus.IdempotencyMismatch => new(
            ErrorCode.IdempotencyMismatch, "The id belongs to a different request. Nothing changed. Give each request its own idempotency key."),
        WriteStatus.RequestExpired or WriteStatus.NeverApplied => new(
            ErrorCode.RequestExpired, "The id is too old, or an outcome query has settled it. This attempt changed nothing. Query the outcome."),
        WriteStatus.Applied or WriteStatus.NotFound => RecordFailures.Of(WriteStatus.OutcomeUnknown),
        _ => RecordFailures.Of(status),
    };

    /// <summary>Returns the decision that counts, which is that of an earlier attempt if there was one; null if a condition of this one has failed.</summary>
    public async Task<Decision<T>?> TryCommitAsync<T>(QueueSteps steps, Decision<T> decision, bool adds)
        where T : class
    {
        var guards = decision.Write?.Guards ?? [];
        guards = guards.Any(guard => guard.Key == anchor) ? guards : guards.Add(Guard.NotExists(anchor));
        var write = new Transaction(guards, decision.Write?.Operations ?? [], StoreLimits.MaxValueBytes);
        byte[] note = [(byte)decision.Status, .. decision.Answer is null ? [] : QueueJson.Write(decision.Answer)];
        return Read<T>(await steps.WriteAsync(write, adds, identity, new Intent(_content, note)));
    }

    /// <summary>Returns the decision of an earlier attempt, or null. Its transaction always fails, so it decides nothing and seldom needs the log.</summary>
    public async Task<Decision<T>?> RecallAsync<T>(QueueSteps steps)
        where T : class =>
        Read<T>(await steps.WriteAsync(new Transaction([Guard.Exists(anchor), Guard.NotExists(anchor)], []), adds: false, identity, new Intent(_content, [])));

    private static Decision<T>? Read<T>(WriteResult result)
        where T : class => result switch
        {
            { Note: [var status, .. var answer] } => new(answer is [] ? null : QueueJson.Read<T>(answer), Write: null, (WriteStatus)status),
            { Status: WriteStatus.PreconditionFailed } => null,
            _ => throw FailureOf(result.Status),
        };
}
