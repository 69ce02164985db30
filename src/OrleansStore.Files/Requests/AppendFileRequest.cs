using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;

namespace OrleansStore.Files.Requests;

/// <summary>Adds up to <see cref="FileLimits.MaxBlockBytes"/> to the end of a file, and creates the file if it is missing.</summary>
/// <param name="path">The path.</param>
/// <param name="body">The bytes.</param>
/// <param name="offset">The size that the file must have; null for any.</param>
/// <param name="description">Describes the file if the request creates it.</param>
/// <param name="terms">The conditions.</param>
internal sealed class AppendFileRequest(string path, FileBody body, long? offset, FileDescription description, FileTerms terms) : NameRequest(terms)
{
    public override string OperationName => "file-append";

    protected override ValueTask<string> ResolveAsync(FileScope scope, CancellationToken cancellationToken) => new(path);

    protected override async ValueTask<FileWriteResult> RunAsync(FileScope scope, CancellationToken cancellationToken)
    {
        using var append = new FileAppend(scope, description.ApplyTo(path), offset, Terms);
        return await append.RunAsync(body, cancellationToken);
    }
}
