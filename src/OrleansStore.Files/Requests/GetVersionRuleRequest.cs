using OrleansStore.Files.Contents;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Returns the rule of a top-level directory, or of the one above a subdirectory; null for none. It needs the right read on the directory.</summary>
internal sealed class GetVersionRuleRequest(string directory) : PublishableRequest<VersionRule?>
{
    private StoreKey _directory;

    public override string OperationName => "get-versioning";

    protected override void RequireRead(AccessCheck access) => access.File(StoreAction.Read, _directory);

    protected override ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken)
    {
        _directory = FileLimits.KeyOf(directory);
        return default;
    }

    protected override ValueTask<VersionRule?> RunAsync(FileScope scope, CancellationToken cancellationToken) =>
        new(scope.Records.Rules.Versions.OfDirectory(BucketMarker.Above(directory) ?? directory));
}
