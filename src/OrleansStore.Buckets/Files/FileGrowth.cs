using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Files;

/// <summary>Tells the steps that add bytes of files from those that quotas and shortages must let through.</summary>
internal static class FileGrowth
{
    /// <summary>Whether a step changes a record of <see cref="NamespaceId.Contents"/> without adding data, as repair, collection and pins do.</summary>
    public static bool IsUpkeep(RecordReader records, Operation step) => step.Key.Namespace == NamespaceId.Contents && !AddsBytes(records, step);

    /// <summary>Whether a step makes a file larger. New blocks do not count, because they may belong to a smaller replacement.</summary>
    public static bool LengthensFile(RecordReader records, Operation step) => step.Key.Namespace == NamespaceId.Files && AddsBytes(records, step);

    /// <summary>Whether a step makes a file larger, or creates an upload, a part or a block.</summary>
    private static bool AddsBytes(RecordReader records, Operation step)
    {
        if (step.Kind != OperationKind.Put || !step.Key.Namespace.BelongsToFiles)
        {
            return false;
        }

        var exists = records.TryGet(step.Key, out var present);
        return step.Key.Namespace == NamespaceId.Files
            ? FileRecordLayout.SizeOf(step.Value.Span) > (exists ? FileRecordLayout.SizeOf(present.Value.Span) : 0)
            : !exists && ContentKeys.KindOf(step.Key.Bytes.Span) is ContentKind.Upload or ContentKind.Part or ContentKind.Block;
    }
}
