namespace OrleansStore.Discovery.Model;

/// <summary>The result of a query.</summary>
/// <param name="Value">The result, without the parts that the caller may not read.</param>
/// <param name="Index">The value for <see cref="RegistryQuery.AfterIndex"/>, at any datacenter. It is a revision of the keyspace, and at least 1.</param>
internal sealed record RegistryAnswer<T>(T Value, ulong Index);
