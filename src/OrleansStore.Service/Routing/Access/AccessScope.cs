namespace OrleansStore.Service.Routing.Access;

/// <summary>The kind of object that a request accesses.</summary>
internal enum AccessScope
{
    /// <summary>The record with a key, or the records with a key prefix.</summary>
    Records = 1,

    /// <summary>The lock with a name, or the locks with a name prefix.</summary>
    Lock = 2,

    /// <summary>One lease, or all leases of the keyspace.</summary>
    Lease = 3,

    /// <summary>The store as a whole. <see cref="StoreAction.Read"/> monitors it, and <see cref="StoreAction.Write"/> operates it.</summary>
    Store = 4,
}
