namespace OrleansStore.Service.Routing.Access;

/// <summary>An action that requires authorization.</summary>
internal enum StoreAction
{
    /// <summary>Read a record, or test it in a guard.</summary>
    Read = 1,

    /// <summary>Change a record.</summary>
    Write = 2,

    /// <summary>List records.</summary>
    Scan = 3,

    /// <summary>Query the outcome of a write, which also makes that outcome final.</summary>
    SettleOutcome = 4,

    /// <summary>Follow the changes of records.</summary>
    Watch = 5,

    /// <summary>Remove all records whose keys begin with a prefix.</summary>
    DeleteRange = 6,
}
