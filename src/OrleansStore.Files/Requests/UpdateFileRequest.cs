using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Changes the description of a file and keeps its bytes. It needs the right read too.</summary>
/// <param name="path">The path.</param>
/// <param name="describe">Returns the new description for the present file, or throws. It is called again if the file changes before the commit.</param>
/// <param name="terms">The conditions.</param>
internal sealed class UpdateFileRequest(string path, Func<StoreFileInfo, FileDescription> describe, FileTerms terms) : NameRequest(terms)
{
    /// <summary>Whether the file keeps its time of modification.</summary>
    public bool KeepsTime { get; init; }

    public override string OperationName => "file-update";

    public override void RequireAccess(AccessCheck access)
    {
        base.RequireAccess(access);
        access.File(StoreAction.Read, Name);
    }

    protected override ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken) => new(path);

    protected override ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        var commit = new NameCommit(scope, Name, Terms);
        return commit.RunAsync("update", PlanAsync, cancellationToken);

        async ValueTask<NameChange> PlanAsync(FilePlan plan)
        {
            var name = await commit.ReadAsync(plan, cancellationToken) ?? throw NameCommit.NotFound();
            var former = FileRecordLayout.Decode(name);
            var file = describe(former).ApplyTo(former) with { Modified = KeepsTime ? former.Modified : scope.Now };
            return NameChange.Continue(name, file, FileRecordLayout.TailOf(name.Value).Span, Terms).KeepingContent();
        }
    }
}
