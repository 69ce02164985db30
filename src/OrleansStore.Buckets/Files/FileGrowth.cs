using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Files;

/// <summary>Tells the steps that add bytes of files from those that quotas and shortages must let through.</summary>
internal static class FileGrowth
{
    /// <summary>Whether a step adds no data to files, as repair, collection, pins and the withdrawal of public access do.</summary>
    public static bool IsUpkeep(RecordReader records, Operation step) =>
        step.Key.Namespace == NamespaceId.Contents ? !AddsBytes(records, step) : OnlyRelabels(records, step);

    // The settings of a bucket may even grow, because a public access block is one of them. So may a file from before versioning, by the stamp for a hold.
    private static bool OnlyRelabels(RecordReader records, Operation step) =>
        step is { HandsOver: true, Kind: OperationKind.Put, Key.Namespace.HoldsFiles: true } && records.TryGet(step.Key, out var present)
        && FileRecordLayout.SizeOf(step.Value.Span) == FileRecordLayout.SizeOf(present.Value.Span)
        && (LengthWithoutStamp(step.Value.Span) <= LengthWithoutStamp(present.Value.Span) || BucketMarker.IsKey(step.Key));

    private static int LengthWithoutStamp(ReadOnlySpan<byte> value) => value.Length - (FileRecordLayout.StampOf(value) is null ? 0 : VersionStamp.Bytes);

    /// <summary>Whether a step creates an upload, a part or a block.</summary>
    private static bool AddsBytes(RecordReader records, Operation step) => step.Kind == OperationKind.Put
        && ContentKeys.KindOf(step.Key.Bytes.Span) is ContentKind.Upload or ContentKind.Part or ContentKind.Block && !records.TryGet(step.Key, out _);
}
