using OrleansStore.Contract;

namespace OrleansStore.Cli.Status;

/// <summary>The result of a status request to one endpoint.</summary>
/// <param name="Address">The endpoint.</param>
/// <param name="Status">The status, or null if the request failed.</param>
/// <param name="Problem">The reason for the failure, or null if the request succeeded.</param>
internal sealed record EndpointStatus(Uri Address, StatusAnswer? Status, string? Problem)
{
    /// <summary>The reports that the endpoint has collected from the processes of the store; empty if it has supplied none.</summary>
    public IReadOnlyList<SiloEntry> Silos { get; init; } = [];

    /// <summary>The backup targets of the endpoint; empty if it has reported none.</summary>
    public IReadOnlyList<BackupStatusEntry> Backups { get; init; } = [];

    /// <summary>The scheme and authority, which name the endpoint in messages.</summary>
    public string Origin => Address.GetLeftPart(UriPartial.Authority);
}
