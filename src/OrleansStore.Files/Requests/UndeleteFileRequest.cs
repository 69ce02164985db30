using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;

namespace OrleansStore.Files.Requests;

/// <summary>Brings back a file that was deleted or replaced within the keyspace's history. It gets a new revision, and no longer has its expiry.</summary>
/// <param name="path">The path.</param>
/// <param name="version">The version to bring back, which may replace a present file; null for the last one of a path that has no file now.</param>
/// <param name="terms">The conditions.</param>
internal sealed class UndeleteFileRequest(string path, Revision? version, FileTerms terms) : NameRequest(terms)
{
    public override string OperationName => "file-undelete";

    public override bool MayWaitLong => true;

    protected override ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken) =>
        version == Revision.None ? throw FileVersions.Gone() : new(path);

    protected override async ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var request = $"undelete|{version}";
        if (scope.RuleOf(Name) is not null && await new VersionRecovery(scope, Name, Terms, request).TryAsync(version, cancellationToken) is { } kept)
        {
            return kept;
        }

        var commit = new NameCommit(scope, Name, Terms);
        using var quota = scope.Reserve(path);
        return await commit.RunAsync(request, PlanWithinQuotaAsync, cancellationToken);

        async ValueTask<NameChange> PlanWithinQuotaAsync(FilePlan plan)
        {
            var change = await PlanAsync(plan, scope, await commit.ReadAsync(plan, cancellationToken), cancellationToken);
            await quota.ReplaceAsync(change.File.Size, cancellationToken);
            return change;
        }
    }

    private static StoreFileInfo Renew(StoreFileInfo file, FileScope scope) => Arrival.Note(file with { Stamp = null }, scope.Now);

    private async ValueTask<NameChange> PlanAsync(FilePlan plan, FileScope scope, StoreRecord? present, CancellationToken cancellationToken)
    {
        if (present is not null && (version ?? present.ModifyRevision) == present.ModifyRevision)
        {
            throw new StoreException(ErrorCode.PreconditionFailed, "The path has a file. To bring back one that it replaced, name that version.");
        }

        var versions = new FileVersions(scope, Name);
        var past = version is { } given
            ? await versions.FindInHistoryAsync(given, present, cancellationToken)
            : await versions.FindDeletedAsync(cancellationToken);
        if (await versions.FindInTrashAsync(version ?? Revision.None, cancellationToken) is var (record, entry) && !(past?.ModifyRevision > entry.Revision))
        {
            plan.DependOn(record.Key, record);
            plan.Add(Operation.Delete(record.Key));
            return NameChange.Put(Renew(entry.ToFile(), scope), [], Terms.Expiry, Terms.Lease);
        }

        // A content that is not in the trash has another owner or is gone.
        return past is not null && FileRecordLayout.ContentOf(past.Value.Span) == ContentId.None
            ? NameChange.Put(Renew(FileRecordLayout.Decode(past), scope), FileRecordLayout.TailOf(past.Value).Span, Terms.Expiry, Terms.Lease)
            : throw (version is null ? new StoreException(ErrorCode.NotFound, "The trash has no file of that path.") : FileVersions.Gone());
    }
}
