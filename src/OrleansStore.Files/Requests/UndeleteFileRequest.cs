using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Brings back a file that was deleted or replaced within the keyspace's history. It gets a new revision, and no longer has its expiry.</summary>
/// <param name="path">The path.</param>
/// <param name="version">The version to bring back, which may replace a present file; null for the last one of a path that has no file now.</param>
/// <param name="terms">The conditions.</param>
internal sealed class UndeleteFileRequest(string path, Revision? version, FileTerms terms) : NameRequest(terms)
{
    public override string OperationName => "file-undelete";

    public override bool MayWaitLong => true;

    public override void RequireAccess(AccessCheck access)
    {
        base.RequireAccess(access);
        access.OldFiles();
    }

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

    private async ValueTask<NameChange> RenewAsync(FileScope scope, StoreFileInfo file, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        file = file with { Stamp = null, Attributes = CurrentPeriods.Clear(file.Attributes) };
        var renewed = await PublicAcl.DropIfBlockedAsync(scope, Arrival.Note(file, scope.Now), cancellationToken);
        return NameChange.Put(renewed, bytes.Span, Terms.ForRecovery().Expiry, Terms.Lease);
    }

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
            return await RenewAsync(scope, entry.ToFile(), bytes: default, cancellationToken);
        }

        // A content that is not in the trash has another owner or is gone.
        return past is not null && FileRecordLayout.ContentOf(past.Value.Span) == ContentId.None
            ? await RenewAsync(scope, FileRecordLayout.Decode(past), FileRecordLayout.TailOf(past.Value), cancellationToken)
            : throw (version is { } missing
                ? await versions.ExplainAbsenceAsync(missing, cancellationToken)
                : new StoreException(ErrorCode.NotFound, "The trash has no file of that path."));
    }
}
