namespace OrleansStore.Cli.Administration;

/// <summary>The actions of <c>ostore keyspace</c>.</summary>
internal enum KeyspaceAction
{
    /// <summary>Lists the keyspaces.</summary>
    List = 1,

    /// <summary>Creates a keyspace, or applies the given options to an existing one.</summary>
    Create = 2,

    /// <summary>Changes an existing keyspace.</summary>
    Set = 3,

    /// <summary>Deletes a keyspace and all its records.</summary>
    Delete = 4,
}
