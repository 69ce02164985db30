namespace OrleansStore.Service.Silos;

/// <summary>The number and name of a registered silo, and the topology with which it starts, as a join text.</summary>
internal sealed record SiloAdmission(SiloId Id, string Name, string Join);
