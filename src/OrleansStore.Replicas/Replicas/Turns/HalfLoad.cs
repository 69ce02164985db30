using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Placement.Hashing;

namespace OrleansStore.Service.Replicas.Turns;

/// <summary>Counts the requests that each half of a bucket would get after its next split. One that needs both halves counts for both.</summary>
internal readonly record struct HalfLoad(long Kept, long Moved)
{
    /// <summary>Whether the smaller half has at least a fifth of the load.</summary>
    public bool IsDivisible => 5 * Math.Min(Kept, Moved) >= Kept + Moved;

    public static HalfLoad operator -(HalfLoad left, HalfLoad right) => new(left.Kept - right.Kept, left.Moved - right.Moved);

    /// <param name="request">The request.</param>
    /// <param name="bucketSlots">The number of slots that the bucket has; at least 2.</param>
    public HalfLoad Add(BucketRequest request, int bucketSlots)
    {
        var (isKept, isMoved) = (false, false);
        foreach (var slot in SlotsOf(request))
        {
            var isUpper = (slot & (bucketSlots / 2)) != 0;
            (isKept, isMoved) = (isKept || !isUpper, isMoved || isUpper);
        }

        return new(Kept + (isKept ? 1 : 0), Moved + (isMoved ? 1 : 0));
    }

    private static SlotSet SlotsOf(BucketRequest request) => request switch
    {
        ReadRequest read => SlotSet.Of(SlotSet.NumberOf(read.Key)),
        WriteRequest write => SlotSet.Of(write.Transaction),
        QueryRequest query => SlotSet.Of(query.Transaction),
        PartRequest { Command: PrepareCommand prepare } => SlotSet.Of(prepare.Part.Transaction),
        PageRequest { Scan: var scan } =>
            KeyHash.IsFixedBy(scan.Namespace, scan.Prefix.Span) ? SlotSet.Of(SlotSet.NumberOf(scan.Namespace, scan.Prefix.Span)) : SlotSet.All,
        _ => default,
    };
}
