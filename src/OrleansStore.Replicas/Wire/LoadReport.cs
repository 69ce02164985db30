namespace OrleansStore.Service.Wire;

/// <summary>The load that the callers of one silo have put on a keyspace in the last second.</summary>
/// <param name="Keyspace">The keyspace.</param>
/// <param name="Requests">The number of requests that needed a leader.</param>
/// <param name="ClaimsLeaders">Whether the sender's datacenter asks for the leaders of the keyspace.</param>
internal readonly record struct LoadReport(KeyspaceId Keyspace, int Requests, bool ClaimsLeaders);
