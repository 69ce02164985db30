using OrleansStore.Buckets.Records;

namespace OrleansStore.Buckets.Restores;

/// <summary>Decides which records a restore loads and hides, and which steps a bucket accepts. Pure.</summary>
internal static class RestoreRules
{
    /// <summary>The highest revision that a restore accepts. JavaScript reads integers exactly up to here.</summary>
    public const ulong MaxRevision = 1UL << 53;

    /// <summary>Whether a namespace has the records of users or the names of their files. The store's own records stay usable during a restore.</summary>
    public static bool IsRestored(NamespaceId space) => space != NamespaceId.System && space != NamespaceId.Contents;

    /// <summary>Whether a backup can have records of a namespace. Those of indexes are hidden too, but their keepers derive and delete them.</summary>
    public static bool IsLoaded(NamespaceId space) => IsRestored(space) && space != NamespaceId.Indexes;

    public static bool UsesRestoredRecords(Transaction transaction) =>
        transaction.Ordered is not null || transaction.Guards.Any(static guard => IsRestored(guard.Key.Namespace))
        || transaction.AllOperations.Any(static step => IsRestored(step.Key.Namespace));

    /// <summary>Whether a bucket that is at a revision can take a record and stay consistent.</summary>
    public static bool CanLoad(PackedRecord record, Revision revision) =>
        IsLoaded(record.Namespace) && record is { IsTombstone: false, Owner: null } && record.ModifyRevision < revision && record.Version < revision.Value;

    /// <summary>Whether a record is a versioned file, which its expiry or the end of its lease turns into an old version.</summary>
    public static bool OutlivesExpiry(NamespaceId space, ReadOnlySpan<byte> value) => space == NamespaceId.Files && FileRecordLayout.StampOf(value) is not null;

    /// <summary>Returns the key of the upload that owns the blocks of a name until it is loaded; null for an inline file and for other records.</summary>
    public static StoreKey? UploadOf(PackedRecord record) =>
        record.Namespace.HoldsFiles && FileRecordLayout.ContentOf(record.Value.Span) is var content && content != ContentId.None
            ? ContentKeys.Of(ContentKind.Upload, content)
            : default(StoreKey?);

    /// <summary>Returns the outcome of a step that must not run, or null if it runs. A delayed step of an earlier phase or restore changes nothing.</summary>
    public static RestoreOutcome? FindEarlyOutcome(RestoreState state, RestoreStep step)
    {
        if (step.Epoch != state.Epoch)
        {
            return step.Epoch > state.Epoch && step.Action is RestoreAction.Begin or RestoreAction.Replace or RestoreAction.Abort
                ? null
                : RestoreOutcome.Aborted;
        }

        return (state.Phase, step.Action) switch
        {
            (RestorePhase.Complete, _) => RestoreOutcome.Complete,
            (RestorePhase.Loading, RestoreAction.Begin or RestoreAction.Replace) or (RestorePhase.Aborted, RestoreAction.Abort) => RestoreOutcome.Done,
            (RestorePhase.Loading, _) or (RestorePhase.Aborting, RestoreAction.Abort) => null,
            (RestorePhase.Clearing, RestoreAction.Begin or RestoreAction.Replace or RestoreAction.Abort) => null,
            _ => RestoreOutcome.Aborted,
        };
    }
}
