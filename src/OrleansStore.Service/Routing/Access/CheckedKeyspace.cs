namespace OrleansStore.Service.Routing.Access;

/// <summary>The keyspace in which an access is checked.</summary>
/// <param name="Id">The id, which an <see cref="IAuthorizer"/> sees.</param>
/// <param name="Name">The name, which rules refer to.</param>
/// <param name="IsServedInGrace">Whether the access needs no other datacenter, so that an outdated table is enough during the grace period.</param>
internal readonly record struct CheckedKeyspace(KeyspaceId Id, string Name, bool IsServedInGrace);
