namespace OrleansStore.Buckets.Commands;

/// <summary>
/// Makes the outcome of a request final. If the bucket does not know the request, it will never apply it (invariant "unknown is not failed").
/// </summary>
public sealed class SettleOutcomeCommand : BucketCommand
{
    /// <summary>Creates the command.</summary>
    /// <param name="stamp">The leader's wall-clock time.</param>
    /// <param name="requestId">The request's id, in the session or the opaque form.</param>
    /// <param name="firstSent">
    /// When the first attempt was sent, by the caller's clock, or null if unknown. It distinguishes a request that never arrived from one that was decided and
    /// forgotten, which is otherwise impossible once the bucket has forgotten any key. Session ids contain their own time and do not need it.
    /// </param>
    /// <exception cref="ArgumentException">A time cannot be stored, or <paramref name="requestId"/> has no identity.</exception>
    public SettleOutcomeCommand(WallTime stamp, RequestId requestId, WallTime? firstSent = null)
        : base(CommandKind.SettleOutcome, stamp)
    {
        if (requestId.Form == RequestIdForm.None)
        {
            throw new ArgumentException("The outcome of a request without an id cannot be queried.", nameof(requestId));
        }

        if (firstSent is { IsStorable: false })
        {
            throw new ArgumentOutOfRangeException(nameof(firstSent), firstSent, "The time is outside the range that can be stored.");
        }

        RequestId = requestId;
        FirstSent = firstSent;
    }

    /// <summary>The request's id.</summary>
    public RequestId RequestId { get; }

    /// <summary>When the first attempt was sent, by the caller's clock, or null if unknown.</summary>
    public WallTime? FirstSent { get; }

    /// <summary>The only slots for which an idempotency key is settled; null for the whole bucket. It needs feature level 9.</summary>
    internal SlotSet? Slots { get; init; }
}
