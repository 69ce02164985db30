namespace OrleansStore.Service.Status;

/// <summary>The client address of a datacenter.</summary>
/// <param name="Datacenter">Its name.</param>
/// <param name="Address">Scheme, host and port, as <c>https://dc1.example.com</c>.</param>
public sealed record DatacenterEndpoint(string Datacenter, string Address)
{
    /// <summary>The silo at that address; null if no datacenter has further silos.</summary>
    internal string? Silo { get; init; }
}
