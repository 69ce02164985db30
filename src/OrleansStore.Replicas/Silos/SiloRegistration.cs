namespace OrleansStore.Service.Silos;

/// <summary>What a starting silo tells its seed.</summary>
/// <param name="Datacenter">The name of its datacenter.</param>
/// <param name="Name">Its name; null to have one chosen.</param>
/// <param name="Address">Its HOST:PORT for links.</param>
/// <param name="Store">The store in its folder; <see cref="StoreId.None"/> if the folder is empty.</param>
/// <param name="Incarnation">The incarnation of its folder; 0 if the folder is empty.</param>
internal sealed record SiloRegistration(string Datacenter, string? Name, string Address, StoreId Store = default, ulong Incarnation = 0);
