using OrleansStore.Buckets.Files;
using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.StateMachine.Changes;

/// <summary>Says what a step would do to the present state. Its kind does not tell, because a deletion can write and a put can keep what it replaces.</summary>
/// <remarks><see cref="VersionWriter"/> acts on the same answers that limits, quotas and paging use.</remarks>
internal sealed class StepEffects(BucketSettings settings, RecordTable records)
{
    public static bool IsStamped(PackedRecord name) => name.IsValid && FileRecordLayout.StampOf(name.Value.Span) is not null;

    public VersionRule? RuleOf(ReadOnlySpan<byte> path) => settings.Policy.Versions.OfFile(path);

    /// <summary>Whether a put adds a version to its path, given the record that it replaces.</summary>
    public bool AddsVersion(Operation put, PackedRecord previous) => put is { HandsOver: false, Key.Namespace.HoldsFiles: true }
        && (RuleOf(put.Key.Bytes.Span) is not null || FileRecordLayout.StampOf(put.Value.Span) is not null || IsStamped(previous));

    /// <summary>Whether a deletion adds a delete marker in a versioned directory even if there is no file.</summary>
    public bool MarksMissing(Operation? delete) => delete is { AlwaysMarks: true } || settings.FeatureLevel < FeatureLevels.Hardening;

    /// <summary>Whether a deletion of a range passes over a record, because the removal would only put it back.</summary>
    public bool Stays(PackedRecord record) => record.Namespace == NamespaceId.Files && settings.FeatureLevel >= FeatureLevels.Hardening
        && BucketMarker.IsPath(record.Key.Span) && MarkerRule.Stays(record.ToRecord(), settings.Policy.Versions);

    /// <summary>Returns what a step adds. The marker that ends a real file does not count, because a deletion must work at every limit.</summary>
    /// <remarks>An increment counts only if it creates a record. The few digits that it may add are ignored.</remarks>
    public StepGrowth GrowthOf(Operation step)
    {
        if (step.IsRead || (step.IsDeletion && !MayMark(step)))
        {
            return default;
        }

        var exists = records.Reader.TryGet(step.Key, out var present);
        return step.IsDeletion && exists ? default
            : !exists || AddsVersion(step, present) ? new(1, step.Key.Bytes.Length + step.Value.Length, SizeOf(step.Value))
            : new(0, step.Value.Length - present.ValueBytes, SizeOf(step.Value) - SizeOf(present.Value));

        long SizeOf(ReadOnlyMemory<byte> value) => step.Key.Namespace == NamespaceId.Files ? FileRecordLayout.SizeOf(value.Span) : 0;
    }

    /// <summary>Whether a transaction must wait, because it would add a version under a rule that is ending, has ended or has not arrived yet.</summary>
    public bool ConflictsWithRules(Transaction transaction) =>
        transaction.UsesFiles && settings.FeatureLevel >= FeatureLevels.Hardening && transaction.AllOperations.Any(ConflictsWithRule);

    // A sleeping bucket gets a new rule only with its next command, so the word of the router counts too.
    private bool MayMark(Operation delete) => delete.Kind == OperationKind.Delete && delete.Key.Namespace == NamespaceId.Files
        && (delete.AlwaysMarks || (MarksMissing(delete) && RuleOf(delete.Key.Bytes.Span) is not null));

    private bool ConflictsWithRule(Operation step) =>
        step.Key.Namespace == NamespaceId.Files && step is { AlwaysMarks: true } or { Kind: OperationKind.Put, HandsOver: false }
        && (RuleOf(step.Key.Bytes.Span), FileRecordLayout.StampOf(step.Value.Span))
            is ({ IsClosing: true }, _) or (null, not null) or ({ IsLocked: false }, { HasLegalHold: true } or { Mode: not RetentionMode.None });
}
