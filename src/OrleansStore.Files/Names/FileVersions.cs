using OrleansStore.Files.Contents;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Files.Names;

/// <summary>Finds the versions of a path. Unless its directory keeps it, an ended version is in the trash, or in the history if it has no blocks.</summary>
internal sealed class FileVersions(FileScope scope, StoreKey name)
{
    // The most replacements of a name that are followed backwards through the history.
    private const int MaxStepsBack = 64;

    public static StoreException Gone() => new(ErrorCode.Compacted, "The path has no such version, or the version is no longer kept.");

    /// <summary>Opens the present version; null if there is no file.</summary>
    public async ValueTask<OpenedFile?> OpenAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        await scope.Records.GetAsync(name, consistency, cancellationToken) is { } record ? OpenCurrent(record) : null;

    /// <summary>Opens a given version.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.Compacted"/>: it does not exist.</exception>
    public async ValueTask<OpenedFile> OpenAsync(Revision version, CancellationToken cancellationToken)
    {
        var present = await scope.Records.GetAsync(name, cancellationToken);
        if (present?.ModifyRevision == version)
        {
            return OpenCurrent(present);
        }

        if (await new KeptVersions(scope, name).OpenAsync(version, cancellationToken) is { } kept)
        {
            return kept;
        }

        if (await FindInTrashAsync(version, cancellationToken) is var (record, entry))
        {
            var pin = Transaction.Of(OpenedFile.Pin(scope, entry.Content), Guard.RevisionIn(record.Key, record.ModifyRevision));
            return await scope.Records.TryWriteAsync(pin, cancellationToken) ? new OpenedFile(scope, entry.ToFile(), default) : throw Gone();
        }

        // A version with blocks is found here after an append, an update or a move. Its content then has a later owner.
        var past = await FindInHistoryAsync(version, present, cancellationToken) ?? throw await ExplainAbsenceAsync(version, cancellationToken);
        if (FileRecordLayout.ContentOf(past.Value.Span) is var content && content != ContentId.None)
        {
            await scope.Records.WriteAsync(Transaction.Of(OpenedFile.Pin(scope, content)), cancellationToken);
        }

        return Open(past);
    }

    /// <summary>Returns the waiting trash entry of a version, or the newest one for <see cref="Revision.None"/>.</summary>
    public async ValueTask<(StoreRecord Record, TrashEntry Entry)?> FindInTrashAsync(Revision version, CancellationToken cancellationToken)
    {
        var prefix = ContentKeys.TrashOfPath(FileHash.BitsOf(name.Bytes.Span), name.Bytes.Span, version);
        await foreach (var record in scope.Records.ScanAsync(new ScanRequest(prefix.Namespace, prefix.Bytes, limit: 8), cancellationToken))
        {
            if (TrashEntry.Decode(record.Value) is var entry && entry.Path.Span.SequenceEqual(name.Bytes.Span))
            {
                return entry.IsDropping ? null : (record, entry);
            }
        }

        return null;
    }

    /// <summary>Returns the name as it was when it was last deleted, if it does not exist now and the history reaches that far.</summary>
    public ValueTask<StoreRecord?> FindDeletedAsync(CancellationToken cancellationToken) =>
        ReadAsync(ReadMoment.KnownDeletedSince(WallTime.Zero), cancellationToken);

    /// <summary>Returns an earlier version from the history of the bucket.</summary>
    public async ValueTask<StoreRecord?> FindInHistoryAsync(Revision version, StoreRecord? present, CancellationToken cancellationToken)
    {
        var record = await ReadAsync(ReadMoment.At(version), cancellationToken);
        if (record is null)
        {
            // The history need not reach back to the write of the version. It is enough that it has the change that ended it.
            record = present ?? await FindDeletedAsync(cancellationToken);
            for (var steps = 0; record?.ModifyRevision > version && steps < MaxStepsBack; steps++)
            {
                record = await ReadAsync(ReadMoment.At(new Revision(record.ModifyRevision.Value - 1)), cancellationToken);
            }
        }

        return record?.ModifyRevision == version ? record : null;
    }

    /// <summary>Returns the failure for a revision that has no file.</summary>
    public async ValueTask<StoreException> ExplainAbsenceAsync(Revision version, CancellationToken cancellationToken)
    {
        using var marker = scope.RuleOf(name) is null ? null : await new KeptVersions(scope, name).OpenAsync(VersionId.OfMarker(version), cancellationToken);
        return marker is null ? Gone() : new(ErrorCode.Compacted, $"Version {version.Value} is a delete marker, which has no bytes. Name an earlier version.");
    }

    private OpenedFile OpenCurrent(StoreRecord record) => scope.RuleOf(name) is null
        ? Open(record)
        : new(scope, FileRecordLayout.Decode(record).WithState(isLatest: true), FileRecordLayout.TailOf(record.Value));

    private OpenedFile Open(StoreRecord record) => new(scope, FileRecordLayout.Decode(record), FileRecordLayout.TailOf(record.Value));

    private async ValueTask<StoreRecord?> ReadAsync(ReadMoment moment, CancellationToken cancellationToken)
    {
        var range = KeyRange.Of(name);
        var scan = new ScanRequest(name.Namespace, name.Bytes, range.Start, range.End, limit: 1) { Moment = moment };
        var page = await scope.Router.Service.ScanAsync(scan, scope.Records.Context, cancellationToken);
        return page.Status is ReadStatus.Found or ReadStatus.Compacted or ReadStatus.NotReached
            ? page.Records.FirstOrDefault()
            : throw RecordFailures.Of(page.Status);
    }
}
