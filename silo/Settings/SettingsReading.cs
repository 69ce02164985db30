namespace OrleansStore.Silo.Settings;

/// <summary>The result of reading the settings. Exactly one of the three parameters is set.</summary>
/// <param name="Settings">The validated settings.</param>
/// <param name="Complaint">All mistakes in one message.</param>
/// <param name="Information">The help or version text, if it was requested.</param>
internal sealed record SettingsReading(SiloSettings? Settings, string? Complaint, string? Information)
{
    /// <summary>The description of valid settings, if <c>--check</c> requested it in place of a start.</summary>
    public string? Report { get; init; }

    /// <inheritdoc cref="RawSettings.Warnings"/>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <inheritdoc cref="RawSettings.LacksFile"/>
    public bool LacksFile { get; init; }
}
