namespace OrleansStore;

/// <summary>The rights that apply to a store as a whole.</summary>
[Flags]
public enum StoreRights
{
    /// <summary>No right.</summary>
    None = 0,

    /// <summary>Read the status, metrics, topology, version and list of keyspaces.</summary>
    Monitor = 1,

    /// <summary>Change datacenters, keyspaces, buckets, the feature level and data keys. It includes <see cref="Monitor"/>.</summary>
    Operate = 2,

    /// <summary>Read all records of all keyspaces. It includes <see cref="Monitor"/>.</summary>
    Backup = 4,

    /// <summary>Make grain calls on behalf of another user.</summary>
    Impersonate = 8,

    /// <summary>All rights, including the administration of users, roles and credentials.</summary>
    Admin = 16,
}
