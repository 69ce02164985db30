namespace OrleansStore.Grains.Abstractions.Files;

/// <summary>A <see cref="DirectoryVersioning"/> in a message.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.versioning")]
internal sealed record VersioningMessage(int State, byte Mode, int? Days, int? Years)
{
    public static VersioningMessage Of(DirectoryVersioning settings) =>
        new((int)settings.State, (byte)settings.DefaultMode, settings.DefaultDays, settings.DefaultYears);

    public DirectoryVersioning ToSettings() =>
        new() { State = (VersioningState)State, DefaultMode = (RetentionMode)Mode, DefaultDays = Days, DefaultYears = Years };
}

/// <summary>Reads the versioning of a top-level directory.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.get-versioning")]
internal sealed record GetVersioning(string Directory) : RouterRequest<VersioningMessage>;

/// <summary>Changes the versioning of a top-level directory, and returns the settings in force.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.set-versioning")]
internal sealed record SetVersioning(string Directory, VersioningMessage Settings) : RouterRequest<VersioningMessage>;

/// <summary>Changes the retention or the legal hold of a version, or of the current file.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.protect-version")]
internal sealed record ProtectVersion(string Path, Revision? Version, byte? Mode, WallTime? RetainUntil, bool? HasLegalHold, bool BypassesGovernance)
    : RouterRequest<FileOutcome>;

/// <summary>Deletes one version or delete marker. A missing one is refused with <see cref="ErrorCode.NotFound"/>.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.delete-version")]
internal sealed record DeleteVersion(string Path, Revision Version, bool IsMarker, bool BypassesGovernance) : RouterRequest<FileOutcome>;
