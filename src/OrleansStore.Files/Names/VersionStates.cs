namespace OrleansStore.Files.Names;

/// <summary>Shows the stored stamp of a version to callers.</summary>
internal static class VersionStates
{
    public static StoreFileInfo WithState(this StoreFileInfo file, bool isLatest) => file with
    {
        Versioning = new()
        {
            Revision = file.Version.Number.Revision,
            Since = Arrival.Of(file),
            IsLatest = isLatest,
            IsDeleteMarker = file.Version.Number.IsMarker,
            Mode = file.Version.Mode,
            RetainUntil = file.Version.Mode == RetentionMode.None ? null : DateTimeOffset.FromUnixTimeMilliseconds(file.Version.RetainUntil.UnixMilliseconds),
            HasLegalHold = file.Version.HasLegalHold,
        },
    };

    /// <summary>Describes the result of a read of versions, under the revision that names the version.</summary>
    public static StoreFileInfo AsVersion(this StoreFileInfo file) =>
        file.WithState(file.Stamp?.IsLatest ?? true) with { Revision = file.Version.Number.Revision };
}
