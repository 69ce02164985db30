namespace OrleansStore.Service.Availability;

/// <summary>A datacenter that cannot be reached.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Reason">The reason that the link reports; null if there is none.</param>
public sealed record UnreachableDatacenter(string Name, string? Reason)
{
    /// <summary>Its name after the word "Datacenter" or "Silo"; null for the former.</summary>
    internal string? Title { get; init; }
}
