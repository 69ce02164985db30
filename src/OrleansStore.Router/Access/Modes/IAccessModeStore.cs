namespace OrleansStore.Service.Access.Modes;

/// <summary>The engine port for the access mode that all datacenters store. Safe for concurrent use.</summary>
internal interface IAccessModeStore
{
    /// <summary>Returns the mode, and asks the other datacenters whether they have stored it.</summary>
    ValueTask<AccessModeStatus> ReadAsync();

    /// <summary>Changes the mode. On completion, a majority of the datacenters has stored it.</summary>
    /// <exception cref="StoreException">The change was refused, or too few datacenters responded in time.</exception>
    ValueTask<AccessModeStatus> SetAsync(AccessMode mode, CancellationToken cancellationToken);
}
