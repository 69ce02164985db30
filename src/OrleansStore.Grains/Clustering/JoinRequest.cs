namespace OrleansStore.Grains.Clustering;

/// <summary>A <see cref="Service.Silos.SiloRegistration"/> as a message.</summary>
[GenerateSerializer, Immutable, Alias("orleansstore.join-request")]
internal sealed record JoinRequest(
    [property: Id(0)] string Datacenter, [property: Id(1)] string? Name, [property: Id(2)] string Gateway, [property: Id(3)] UInt128 Store,
    [property: Id(4)] ulong Incarnation);
