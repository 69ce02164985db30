using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Writes a new file with the bytes of another. It needs the right read on the source.</summary>
/// <param name="source">The path to read.</param>
/// <param name="target">The path to write.</param>
/// <param name="sourceRevision">The revision that the source must have; null for any.</param>
/// <param name="description">Describes the new file; null to keep the description of the source.</param>
/// <param name="terms">The conditions on the target.</param>
internal sealed class CopyFileRequest(string source, string target, Revision? sourceRevision, FileDescription? description, FileTerms terms)
    : NameRequest(terms)
{
    private StoreKey _source;

    public override string OperationName => "file-copy";

    public override bool MayWaitLong => true;

    public override void RequireAccess(AccessCheck access)
    {
        base.RequireAccess(access);
        access.File(StoreAction.Read, _source);
    }

    protected override ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _source = FileLimits.KeyOf(source);
        return new(target);
    }

    protected override async ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var request = $"copy|{sourceRevision}|{source}";
        using var opened = await new FileVersions(scope, _source).OpenAsync(ReadConsistency.Linearizable, cancellationToken);
        if (opened is null || (sourceRevision ?? opened.Info.Revision) != opened.Info.Revision)
        {
            // An earlier attempt may have succeeded before the source changed.
            return await new NameCommit(scope, Name, Terms).RunAsync(
                request, _ => throw (opened is null ? FileMove.SourceMissing() : FileMove.SourceChanged()), cancellationToken);
        }

        return await FilePut.CopyAsync(scope, opened, target, description, Terms, request, cancellationToken);
    }
}
