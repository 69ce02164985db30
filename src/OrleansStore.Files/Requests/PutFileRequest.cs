using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Creates or replaces a file. A directory's marker is an empty file whose path ends with the delimiter.</summary>
internal sealed class PutFileRequest(string path, FileBody body, FileDescription description, FileTerms terms) : NameRequest(terms)
{
    /// <inheritdoc cref="FilePut.KeepsRest"/>
    /// <remarks>The result then shows the former metadata, so this needs the right read too.</remarks>
    public bool KeepsRest { get; init; }

    public override string OperationName => "file-put";

    public override bool MayWaitLong => body.Length is null or > FileLimits.MaxBlockBytes;

    public override void RequireAccess(AccessCheck access)
    {
        base.RequireAccess(access);
        if (KeepsRest)
        {
            access.File(StoreAction.Read, Name);
        }
    }

    protected override ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken) => new(path);

    protected override ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken) =>
        new FilePut(scope, description.ApplyTo(path), Terms) { KeepsRest = KeepsRest }.RunAsync(body, request: null, cancellationToken);
}
