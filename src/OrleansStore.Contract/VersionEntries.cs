namespace OrleansStore.Contract;

/// <summary>Converts between the settings of versions and their JSON bodies. Invalid text in a body throws <see cref="MalformedJsonException"/>.</summary>
internal static class VersionEntries
{
    // In the order of the values of their enumerations.
    private static readonly string[] States = ["off", "enabled", "suspended", "locked"];
    private static readonly string[] Modes = ["none", "governance", "compliance"];

    public static string ToText(this RetentionMode mode) => Modes.ElementAtOrDefault((int)mode) ?? $"{mode}";

    public static RetentionMode? FindMode(string text) => Array.IndexOf(Modes, text) is >= 0 and var value ? (RetentionMode)value : null;

    public static VersioningState? FindState(string text) => Array.IndexOf(States, text) is >= 0 and var value ? (VersioningState)value : null;

    public static RetentionMode? ParseMode(string? text) =>
        text is null ? null : FindMode(text) ?? throw new MalformedJsonException("The mode must be governance, compliance or none.", "/mode");

    public static VersioningBody ToBody(this DirectoryVersioning settings) => new(
        States.ElementAtOrDefault((int)settings.State) ?? $"{settings.State}", UnlessNone(settings.DefaultMode), settings.DefaultDays, settings.DefaultYears);

    public static DirectoryVersioning ToSettings(this VersioningBody body) => new()
    {
        State = FindState(body.State) ?? throw new MalformedJsonException("The state must be enabled, suspended or locked.", "/state"),
        DefaultMode = ParseMode(body.Mode) ?? RetentionMode.None,
        DefaultDays = body.Days,
        DefaultYears = body.Years,
    };

    public static VersioningEntry ToEntry(this FileVersionState state) => new(
        state.IsLatest, state.IsDeleteMarker, state.HasLegalHold, state.RetainUntil is { } until ? FileEntries.TimeOf(until) : null, UnlessNone(state.Mode),
        state.Revision, FileEntries.TimeOf(state.Since), state.IsUnversioned, state.AttributeDigest);

    // A server of release 0.5 sends no version, time or mode.
    public static FileVersionState ToState(this VersioningEntry entry, FileEntry file) => new()
    {
        Revision = entry.Version ?? file.Revision,
        Since = FileEntries.TimeOf(entry.Since ?? file.Modified),
        IsLatest = entry.Latest,
        IsDeleteMarker = entry.DeleteMarker,
        Mode = ParseMode(entry.Mode) ?? RetentionMode.None,
        RetainUntil = entry.RetainUntil is { } until ? FileEntries.TimeOf(until) : null,
        HasLegalHold = entry.LegalHold,
        IsUnversioned = entry.Unversioned ?? false,
        AttributeDigest = entry.AttributeDigest,
    };

    private static string? UnlessNone(RetentionMode mode) => mode == RetentionMode.None ? null : mode.ToText();
}
