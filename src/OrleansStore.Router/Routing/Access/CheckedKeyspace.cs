namespace OrleansStore.Service.Routing.Access;

/// <summary>The keyspace in which an access is checked.</summary>
/// <param name="Name">The name, which rules refer to.</param>
/// <param name="IsServedInGrace">Whether the access needs no other datacenter, so that an outdated table is enough during the grace period.</param>
internal readonly record struct CheckedKeyspace(string Name, bool IsServedInGrace);
