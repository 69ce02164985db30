namespace OrleansStore.Placement;

/// <summary>One member of the store, with its own storage, incarnation and links. The processes that share a database count as one silo.</summary>
/// <param name="Id">Its number, which is part of the ids of its replicas.</param>
/// <param name="Datacenter">Its failure domain.</param>
/// <param name="Name">A name that no other silo or datacenter has. The founding silo of a datacenter has that datacenter's name and number.</param>
internal sealed record StoreSilo(SiloId Id, DatacenterId Datacenter, string Name)
{
    /// <inheritdoc cref="Datacenter.Address"/>
    public string? Address { get; init; }

    public SiloState State { get; init; } = SiloState.Active;

    /// <summary>Whether it has been unreachable for so long that its replicas are rebuilt. This ends when it returns.</summary>
    public bool IsAbsent { get; init; }

    /// <summary>Whether it should hold data.</summary>
    public bool IsServing => State == SiloState.Active && !IsAbsent;

    public static StoreSilo FounderOf(Datacenter datacenter) => new(datacenter.Id, datacenter.Id, datacenter.Name) { Address = datacenter.Address };
}
