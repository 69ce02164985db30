namespace OrleansStore.Client;

/// <summary>A change of the retention or the legal hold of one version of a file. Immutable.</summary>
public sealed class FileProtection
{
    /// <summary>The <see cref="FileVersionState.Revision"/> of the version; null for the current file.</summary>
    public Revision? Revision { get; init; }

    /// <summary>The mode of the new retention. <see cref="RetentionMode.None"/> removes the retention, and null keeps it.</summary>
    public RetentionMode? Mode { get; init; }

    /// <summary>The end of the new retention, which must be in the future.</summary>
    public DateTimeOffset? RetainUntil { get; init; }

    /// <summary>Whether the version gets a legal hold or loses it; null for no change. Lifting a hold needs the right <c>operate</c>.</summary>
    public bool? HasLegalHold { get; init; }

    /// <summary>Whether the change may shorten, remove or convert a retention in the governance mode. That needs the right <c>operate</c>.</summary>
    public bool BypassesGovernance { get; init; }

    internal WallTime? End => RetainUntil is { } until ? new WallTime(Math.Max(0, until.ToUnixTimeMilliseconds())) : null;
}
