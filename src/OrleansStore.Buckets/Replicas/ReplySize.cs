using System.Collections.Immutable;

namespace OrleansStore.Buckets.Replicas;

/// <summary>Measures the records in replies for an <see cref="IReplyBudget"/>.</summary>
internal static class ReplySize
{
    /// <summary>A reply up to this size is not counted, because the limit on concurrent requests bounds its memory.</summary>
    public const int FreeBytes = 16 << 10;

    public static long Of(in BucketReply reply) =>
        (reply.Write ?? reply.Query ?? reply.Vote?.Result) is { } result ? Of(result) : reply.Read?.Record?.Value.Length ?? Of(reply.Page?.Records ?? []);

    public static long Of(WriteResult result) =>
        (result.Steps.IsEmpty ? 0 : result.Steps.Sum(static step => Of(step.Records))) + (result.Ordered?.Steps.Sum(Of) ?? 0);

    public static long Of(ImmutableArray<StoreRecord> records)
    {
        var bytes = 0L;
        foreach (var record in records)
        {
            bytes += record.Key.Bytes.Length + record.Value.Length;
        }

        return bytes;
    }

    private static long Of(OrderedStepResult step) => Of(step.Records) + step.Steps.Sum(Of);
}
