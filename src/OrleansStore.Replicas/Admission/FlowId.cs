namespace OrleansStore.Service.Admission;

/// <summary>The unit of fairness: the requests of one user in one keyspace.</summary>
/// <param name="Keyspace">The name of the keyspace.</param>
/// <param name="User">The id of the user; 0 for all callers without a credential.</param>
internal readonly record struct FlowId(string Keyspace, ulong User)
{
    /// <summary>The user of the store's background work.</summary>
    public const ulong StoreUser = ulong.MaxValue - 1;
}
