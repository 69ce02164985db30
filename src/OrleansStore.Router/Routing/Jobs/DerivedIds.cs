using System.Globalization;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Writes;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Commits the decision of a request with an id at feature level 9, where the buckets know no <see cref="Intent"/>.</summary>
/// <remarks>
/// A repetition may reach a silo of release 0.9, so both must give each round the same id. The buckets remember only whether a round was applied.
/// </remarks>
/// <param name="writer">Queries the outcomes.</param>
/// <param name="identity">The caller's id.</param>
/// <param name="fingerprint">The hash of the user, the id and the request.</param>
/// <param name="intentAnchor">The anchor that the request has from feature level 10 on.</param>
internal sealed class DerivedIds(BucketWriter writer, RequestIdentity identity, string fingerprint, StoreKey intentAnchor)
{
    /// <summary>Whether an outcome is that of <see cref="ReserveAsync"/>, which says nothing about the request.</summary>
    public static bool IsReservation(OutcomeResult outcome) => outcome is { Status: OutcomeStatus.Applied, Result: { Note: null, Operations.IsEmpty: true } };

    /// <summary>Uses up the caller's id, with a write that is the same in all attempts and changes nothing.</summary>
    /// <remarks>Silos learn of a new level at different times. The bucket of the anchor thus decides whether a request has derived ids or an intent.</remarks>
    public async Task ReserveAsync(QueueSteps steps, bool hasTriedIntent)
    {
        var hash = new Revision((1UL << 62) | ulong.Parse(fingerprint.AsSpan(0, 15), NumberStyles.HexNumber, CultureInfo.InvariantCulture));
        var reservation = new Transaction([Guard.RevisionNotIn(intentAnchor, hash)], []);

        // It counts as adding, because the mark of a move would differ between the levels.
        var status = (await steps.WriteAsync(reservation, adds: true, identity)).Status;
        if (status == WriteStatus.IdempotencyMismatch && !hasTriedIntent
            && await QueryAsync(steps, intentAnchor, identity.Id) is not { Status: OutcomeStatus.Applied or OutcomeStatus.Rejected, Result.Note: null })
        {
            throw new StoreException(ErrorCode.Unavailable, "This silo does not know the new feature level yet. Try again.", isTransient: true);
        }

        if (status != WriteStatus.Applied)
        {
            throw QueueIntent.FailureOf(status);
        }
    }

    /// <summary>Returns the decision that counts; null if the request needs another round.</summary>
    /// <param name="steps">The queue.</param>
    /// <param name="anchor">A key in a bucket that every plan changes.</param>
    /// <param name="round">The number of the plan, from 0.</param>
    /// <param name="decision">The plan.</param>
    /// <param name="adds">Whether it adds a job.</param>
    /// <param name="repeated">The answer if an earlier attempt was applied.</param>
    public async Task<Decision<T>?> TryCommitAsync<T>(QueueSteps steps, StoreKey anchor, int round, Decision<T> decision, bool adds, T repeated)
        where T : class
    {
        var id = RequestId.ForKey(FormattableString.Invariant($"job-{fingerprint}-{round}"));
        var change = decision.Status == WriteStatus.Applied ? decision.Write : null;
        if (change is not null && (await steps.WriteAsync(change, adds, new RequestIdentity(id))).Status is var status and not WriteStatus.IdempotencyMismatch)
        {
            return status != WriteStatus.NeverApplied && QueueSteps.IsApplied(status) ? decision : null;
        }

        return (await QueryAsync(steps, anchor, id)).Status switch
        {
            OutcomeStatus.Applied => new Decision<T>(repeated, Write: null),
            OutcomeStatus.NeverApplied or OutcomeStatus.Expired when change is null => decision,
            OutcomeStatus.Rejected or OutcomeStatus.NeverApplied => null,
            _ => throw RecordFailures.Of(WriteStatus.OutcomeUnknown),
        };
    }

    private async Task<OutcomeResult> QueryAsync(QueueSteps steps, StoreKey key, RequestId id) =>
        (await writer.GetOutcomeAsync(key, id, firstSent: null, steps.Context, CancellationToken.None)).Result;
}
