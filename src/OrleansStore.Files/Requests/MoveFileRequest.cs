using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Renames a file atomically, and replaces a file at the target. It needs the rights read and write on the source.</summary>
internal sealed class MoveFileRequest(string source, string target, Revision? sourceRevision, FileTerms terms) : NameRequest(terms)
{
    private StoreKey _source;

    public override string OperationName => "file-move";

    public override void RequireAccess(AccessCheck access)
    {
        base.RequireAccess(access);
        access.File(StoreAction.Read, _source);
        access.File(StoreAction.Write, _source);
    }

    protected override ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _source = FileLimits.KeyOf(source);
        return new(target);
    }

    protected override ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken) => new NameCommit(scope, Name, Terms).RunAsync(
        $"move|{sourceRevision}|{source}",
        plan => FileMove.PlanAsync(plan, scope, _source, sourceRevision, target, Terms, cancellationToken),
        cancellationToken);
}
