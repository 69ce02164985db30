using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;

namespace OrleansStore.Files.Requests;

/// <summary>A change of the retention or the legal hold of a version.</summary>
/// <param name="Mode">The mode of the new retention; null to keep the present one.</param>
/// <param name="RetainUntil">The end of the new retention.</param>
/// <param name="HasLegalHold">Whether the version gets a legal hold or loses it; null for no change.</param>
/// <param name="BypassesGovernance">Whether it may weaken a retention in the governance mode.</param>
internal sealed record ProtectionChange(RetentionMode? Mode, WallTime? RetainUntil, bool? HasLegalHold, bool BypassesGovernance)
{
    /// <summary>Returns the request for a version, or for the current file if that is null.</summary>
    public UpdateFileRequest ToRequest(string path, Revision? version) => new(path, Describe, FileTerms.None)
    {
        KeepsTime = true,
        Kept = version is { } revision ? VersionId.OfFile(revision) : null,
        Overrides = BypassesGovernance || HasLegalHold == false,
        Precondition = scope => Check(scope, path),
    };

    private void Check(FileScope scope, string path)
    {
        if (scope.RuleOf(FileLimits.KeyOf(path)) is not { IsLocked: true })
        {
            throw new StoreException(ErrorCode.PreconditionFailed, "The top-level directory of the file has no object lock. Nothing changed.");
        }

        var problem = Mode switch
        {
            null when HasLegalHold is null && RetainUntil is null => "Give a retention or a legal hold.",
            null or RetentionMode.None when RetainUntil is null => null,
            RetentionMode.Governance or RetentionMode.Compliance when RetainUntil is { IsStorable: true } end && end > scope.Router.Wall => null,
            _ => "A retention needs the mode governance or compliance, and an end in the future.",
        };
        if (problem is not null)
        {
            throw new StoreException(ErrorCode.BadRequest, problem);
        }
    }

    private FileDescription Describe(StoreFileInfo file)
    {
        var stamp = Mode is { } mode ? file.Version with { Mode = mode, RetainUntil = RetainUntil ?? default } : file.Version;
        return FileDescription.Of(file) with { Protection = stamp with { HasLegalHold = HasLegalHold ?? stamp.HasLegalHold } };
    }
}
