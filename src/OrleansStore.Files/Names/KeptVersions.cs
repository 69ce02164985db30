using OrleansStore.Files.Contents;

namespace OrleansStore.Files.Names;

/// <summary>Reads the versions that a directory keeps of one path. The current file is one of them.</summary>
internal sealed class KeptVersions(FileScope scope, StoreKey name)
{
    public static StoreException Protected(VersionStamp stamp) => new(
        ErrorCode.Forbidden,
        stamp.HasLegalHold
            ? "The version has a legal hold. Nothing changed."
            : $"Object lock retains the version in the mode {stamp.Mode} until {stamp.RetainUntil}. Nothing changed.");

    /// <summary>Opens a version, which may be a delete marker; null if there is none.</summary>
    public async ValueTask<OpenedFile?> OpenAsync(VersionId id, CancellationToken cancellationToken) =>
        await FindAsync(id, cancellationToken) is { } found
            ? new OpenedFile(scope, FileRecordLayout.Decode(found).AsVersion(), FileRecordLayout.TailOf(found.Value))
            : null;

    /// <summary>Opens the version that a revision wrote, or whose name had that revision later; null if there is none.</summary>
    public async ValueTask<OpenedFile?> OpenAsync(Revision revision, CancellationToken cancellationToken)
    {
        var found = await FindAsync(VersionId.OfFile(revision), cancellationToken)
            ?? (await FindCurrentAtAsync(revision, cancellationToken) is { } id ? await FindAsync(id, cancellationToken) : null);
        return found is null ? null : new(scope, FileRecordLayout.Decode(found).AsVersion() with { Revision = revision }, FileRecordLayout.TailOf(found.Value));
    }

    /// <summary>Reads a version for a plan that depends on it.</summary>
    public async ValueTask<StoreRecord> RequireAsync(FilePlan plan, VersionId id, CancellationToken cancellationToken)
    {
        var found = await FindAsync(id, cancellationToken) ?? throw new StoreException(ErrorCode.NotFound, "The path has no such version.");
        plan.DependOn(found.Key, found);
        return found;
    }

    /// <summary>Lists the headers of all versions, the newest first.</summary>
    public IAsyncEnumerable<StoreRecord> ListAsync(CancellationToken cancellationToken) =>
        scope.Records.ScanAsync(new ScanRequest(NamespaceId.Versions, (byte[])[.. name.Bytes.Span, 0]), cancellationToken);

    // The current file is the newest version, so only the last one that was written before the revision can match.
    private async ValueTask<VersionId?> FindCurrentAtAsync(Revision revision, CancellationToken cancellationToken)
    {
        var start = VersionKeys.Of(name.Bytes, VersionId.OfFile(revision)).Bytes;
        var scan = new ScanRequest(NamespaceId.Versions, start[..^sizeof(ulong)], start, limit: 1);
        if (scope.RuleOf(name) is null || await scope.Records.ScanAsync(scan, cancellationToken).FirstOrDefaultAsync(cancellationToken) is not { } record)
        {
            return null;
        }

        var version = FileRecordLayout.Decode(record);
        version = version.Version.IsLatest ? CurrentPeriods.Add(version, record.CreateRevision, record.ModifyRevision) : version;
        return !version.Version.Number.IsMarker && CurrentPeriods.Contain(version, revision) ? version.Version.Number : null;
    }

    /// <summary>Returns a version with the key under which it is stored; null if there is none.</summary>
    private async ValueTask<StoreRecord?> FindAsync(VersionId id, CancellationToken cancellationToken)
    {
        var found = await scope.Records.GetAsync(VersionKeys.Of(name.Bytes, id), cancellationToken);
        return found is not null && FileRecordLayout.StampOf(found.Value.Span) is { } stamp
            ? found with { Key = stamp is { IsLatest: true, Number.IsMarker: false } ? name : VersionKeys.Of(name.Bytes, stamp.Number) }
            : null;
    }
}
