using System.Collections.Immutable;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Steps;

namespace OrleansStore.Buckets.Replicas.Tables;

/// <summary>Finds the transactions that delete, sort or return more records from tables than a share of the leader's memory.</summary>
/// <remarks>It bounds how long one entry stalls its bucket. It precedes the proposal.</remarks>
internal static class RangeMemory
{
    // The pending change, the event, its tombstone and the hidden key.
    private const int BytesPerRecord = 256;

    public static bool Exceeds(BucketState state, Transaction transaction, long maxBytes)
    {
        if (!state.HasTables || transaction is { Ordered: null, UsesRanges: false }
            || state.RecordBytes + ((long)BytesPerRecord * state.Records.Count) <= maxBytes)
        {
            return false;
        }

        var plan = transaction.Ordered is { } ordered ? Plan.Of(ordered) : Plan.Of(transaction, [.. transaction.AllOperations]);
        var bytes = 0L;
        return HeldBy(plan.Steps, state.Records).Any(record => (bytes += BytesPerRecord + record.Bytes.Length) > maxBytes);
    }

    /// <summary>Whether puts would load too many values to keep them. From feature level 5, the transaction itself fails at the same limit.</summary>
    public static bool KeepsTooMuch(BucketState state, Transaction transaction) => state.FeatureLevel < FeatureLevels.Growth
        && transaction.Ordered is { } ordered && KeptBy(ordered.Steps, state.Records) > StoreLimits.MaxTransactionBytes;

    private static long KeptBy(ImmutableArray<OrderedStep> steps, RecordReader records) => steps.Sum(step => step.Kind switch
    {
        OrderedStepKind.If => Math.Max(KeptBy(step.Then, records), KeptBy(step.Otherwise, records)),
        OrderedStepKind.Put when step.Options.HasFlag(PutOptions.KeepValue) && records.TryGet(step.Write!.Key, out var record) => record.ValueBytes,
        _ => 0L,
    });

    private static IEnumerable<PackedRecord> HeldBy(ImmutableArray<PlanStep> steps, RecordReader records) => steps.SelectMany(step => step switch
    {
        PlanStep.Branch branch => HeldBy(branch.Then, records).Concat(HeldBy(branch.Otherwise, records)),
        PlanStep.DeleteRange { Range.IsOneKey: false } deletion => records.Range(deletion.Range),
        PlanStep.Read { Range.IsOneKey: true } or PlanStep.Read { Query.CountOnly: true } => [],
        PlanStep.Read { Query: { Limit: > 0 and < int.MaxValue, OrderBy: RangeOrder.Key, Descending: false } } page =>
            records.Range(page.Range).Take((int)page.Query.Limit),
        PlanStep.Read read => records.Range(read.Range),
        _ => [],
    });
}
