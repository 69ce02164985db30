namespace OrleansStore.Discovery.State;

/// <summary>The kinds of records that belong to a node. The values are part of their keys.</summary>
internal enum RecordKind
{
    Node = 'n',
    Instance = 'i',
    Check = 'c',

    /// <summary>An empty record that a lease owns. It exists until the time to live of the check with the same id has passed.</summary>
    Heartbeat = 'h',

    /// <summary>An empty record that every change of the node writes and is conditional on.</summary>
    Version = 'v',
}
