namespace OrleansStore.Contract;

/// <summary>The state of one version of a file.</summary>
/// <param name="Latest">Whether the path has no newer version.</param>
/// <param name="DeleteMarker">Whether it records the deletion of the file, and so has no bytes.</param>
/// <param name="LegalHold">Whether a legal hold keeps it from being deleted.</param>
/// <param name="RetainUntil">The time until which object lock refuses to delete it.</param>
/// <param name="Mode">The mode of that retention: <c>governance</c> or <c>compliance</c>.</param>
/// <param name="Version">The revision that wrote it, which names it for as long as it is kept.</param>
/// <param name="Since">When it came to its path.</param>
/// <param name="Unversioned">Whether it was written while versioning was off or suspended.</param>
/// <param name="AttributeDigest">A digest of the ACL, the tags and the other headers that S3 stores with it; empty if there are none.</param>
internal sealed record VersioningEntry(
    bool Latest, bool DeleteMarker, bool LegalHold, WallTime? RetainUntil = null, string? Mode = null, Revision? Version = null, WallTime? Since = null,
    bool? Unversioned = null, string? AttributeDigest = null);

/// <summary>The versioning and the object lock of a top-level directory.</summary>
/// <param name="State"><c>off</c>, <c>enabled</c>, <c>suspended</c> or <c>locked</c>.</param>
/// <param name="Mode">The mode of the default retention of a locked directory: <c>governance</c> or <c>compliance</c>.</param>
/// <param name="Days">The length of the default retention in days.</param>
/// <param name="Years">The length of the default retention in years.</param>
internal sealed record VersioningBody(string State, string? Mode = null, int? Days = null, int? Years = null);

/// <summary>A change of the retention or the legal hold of a version. The one that is omitted stays as it is.</summary>
/// <param name="Mode"><c>governance</c> or <c>compliance</c>, or <c>none</c> to remove the retention.</param>
/// <param name="RetainUntil">The end of the retention.</param>
/// <param name="LegalHold">Whether the version gets a legal hold or loses it.</param>
internal sealed record ProtectionBody(string? Mode = null, WallTime? RetainUntil = null, bool? LegalHold = null);
