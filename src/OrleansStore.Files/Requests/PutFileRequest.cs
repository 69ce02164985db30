using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;

namespace OrleansStore.Files.Requests;

/// <summary>Creates or replaces a file. A directory's marker is an empty file whose path ends with the delimiter.</summary>
internal sealed class PutFileRequest(string path, FileBody body, FileDescription description, FileTerms terms) : NameRequest(terms)
{
    public override string OperationName => "file-put";

    public override bool MayWaitLong => body.Length is null or > FileLimits.MaxBlockBytes;

    protected override ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken) => new(path);

    protected override ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken) =>
        new FilePut(scope, description.ApplyTo(path), Terms).RunAsync(body, request: null, cancellationToken);
}
