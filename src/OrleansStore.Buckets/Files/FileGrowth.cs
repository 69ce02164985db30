using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Files;

/// <summary>Tells the steps that add bytes of files from those that quotas and shortages must let through.</summary>
internal static class FileGrowth
{
    /// <summary>Whether a step adds no data to files, as repair, collection, pins and the withdrawal of public access do.</summary>
    public static bool IsUpkeep(RecordReader records, Operation step) =>
        step.Key.Namespace == NamespaceId.Contents ? !AddsBytes(records, step) : OnlyRelabels(records, step);

    /// <summary>Whether a step writes a version of a file, and so frees nothing.</summary>
    public static bool AddsVersion(Operation step) =>
        step.Key.Namespace == NamespaceId.Files && !step.HandsOver && FileRecordLayout.StampOf(step.Value.Span) is not null;

    /// <summary>Whether a step makes a file larger. New blocks do not count, because they may belong to a smaller replacement.</summary>
    public static bool LengthensFile(RecordReader records, Operation step) => step.Key.Namespace == NamespaceId.Files && AddsBytes(records, step);

    // The settings of a bucket may even grow, because a public access block is one of them.
    private static bool OnlyRelabels(RecordReader records, Operation step) =>
        step is { HandsOver: true, Kind: OperationKind.Put, Key.Namespace.HoldsFiles: true } && records.TryGet(step.Key, out var present)
        && FileRecordLayout.SizeOf(step.Value.Span) == FileRecordLayout.SizeOf(present.Value.Span)
        && (step.Value.Length <= present.ValueBytes || BucketMarker.IsKey(step.Key));

    /// <summary>Whether a step makes a file larger, or creates an upload, a part or a block.</summary>
    private static bool AddsBytes(RecordReader records, Operation step)
    {
        if (step.Kind != OperationKind.Put || !step.Key.Namespace.BelongsToFiles)
        {
            return false;
        }

        var exists = records.TryGet(step.Key, out var present);
        return step.Key.Namespace == NamespaceId.Files
            ? FileRecordLayout.SizeOf(step.Value.Span) > (exists && !AddsVersion(step) ? FileRecordLayout.SizeOf(present.Value.Span) : 0)
            : !exists && ContentKeys.KindOf(step.Key.Bytes.Span) is ContentKind.Upload or ContentKind.Part or ContentKind.Block;
    }
}
