using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <content>Adding, changing and removing datacenters while the store runs.</content>
public sealed partial class HttpStore
{
    /// <summary>Returns the datacenters of the store, and how many buckets have moved to their assigned datacenters.</summary>
    /// <param name="options">The timeout; null for the default.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="StoreException">The call timed out.</exception>
    public ValueTask<StoreTopology> GetTopologyAsync(CallOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.GetTopology(options?.Timeout), cancellationToken);

    /// <summary>
    /// Adds a datacenter to the store. Start the new datacenter with <see cref="StoreTopology.Join"/>. If the datacenter exists, the call only returns that
    /// text, and fails if an option differs from the datacenter's settings.
    /// </summary>
    /// <param name="name">The datacenter.</param>
    /// <param name="options">The details and the deadline; null for the defaults.</param>
    /// <param name="cancellationToken">Stops waiting for the result. The change may still take effect.</param>
    /// <returns>The agreed topology. Buckets move to it automatically, and repeating the call changes nothing further.</returns>
    /// <exception cref="StoreException">
    /// With <see cref="ErrorCode.BadRequest"/> or <see cref="ErrorCode.Unsafe"/>, nothing changed. With <see cref="ErrorCode.OutcomeUnknown"/>, repeat the
    /// call.
    /// </exception>
    public ValueTask<StoreTopology> AddDatacenterAsync(string name, TopologyChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.ChangeDatacenter(name, "add", options), cancellationToken);

    /// <summary>Changes the weight or region of a datacenter.</summary>
    /// <inheritdoc cref="AddDatacenterAsync"/>
    public ValueTask<StoreTopology> SetDatacenterAsync(string name, TopologyChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.ChangeDatacenter(name, "set", options), cancellationToken);

    /// <summary>Moves the buckets of a datacenter to the others.</summary>
    /// <inheritdoc cref="AddDatacenterAsync"/>
    public ValueTask<StoreTopology> DrainDatacenterAsync(string name, TopologyChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.ChangeDatacenter(name, "drain", options), cancellationToken);

    /// <summary>Lets a drained datacenter take buckets again.</summary>
    /// <inheritdoc cref="AddDatacenterAsync"/>
    public ValueTask<StoreTopology> ResumeDatacenterAsync(string name, TopologyChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.ChangeDatacenter(name, "resume", options), cancellationToken);

    /// <summary>Removes a datacenter from the store, after it was drained and its buckets have moved.</summary>
    /// <remarks>
    /// A datacenter cannot remove itself, so the request goes on to another endpoint. If the client knows none, the call fails with
    /// <see cref="ErrorCode.Unsafe"/>.
    /// </remarks>
    /// <inheritdoc cref="AddDatacenterAsync"/>
    public ValueTask<StoreTopology> RemoveDatacenterAsync(string name, TopologyChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.RemoveDatacenter(name, options), cancellationToken);

    /// <summary>
    /// Checks whether a datacenter can be stopped, or replaced by an empty one, now. The request goes only to that datacenter, without failover.
    /// </summary>
    /// <param name="datacenter">The address of the datacenter. If it has several silos with local disks, only the one at this address is checked.</param>
    /// <param name="options">The timeout; null for the default.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False if a bucket would lose its majority, or if the datacenter cannot determine that.</returns>
    /// <exception cref="StoreException"><see cref="ErrorCode.Unavailable"/>: the datacenter did not respond.</exception>
    public ValueTask<bool> IsOkToStopAsync(Uri datacenter, CallOptions? options = null, CancellationToken cancellationToken = default) =>
        _transport.ExecuteAsync(new Request.CheckStop(Arguments.NotNull(datacenter), options?.Timeout), cancellationToken);

    /// <summary>Returns the silos of the topology, and the progress of their moves.</summary>
    internal ValueTask<Contract.SiloTopologyAnswer> ListSilosAsync(CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.ListSilos(), cancellationToken);

    /// <summary>Drains, resumes or removes a silo, or declares it lost.</summary>
    internal ValueTask<Contract.SiloTopologyAnswer> ChangeSiloAsync(string name, string action, bool isDryRun, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.ChangeSilo(name, action, isDryRun), cancellationToken);

    /// <summary>Returns whether a silo may be stopped now. Any endpoint can answer.</summary>
    internal ValueTask<Contract.SiloStopAnswer> AdviseSiloStopAsync(string name, CancellationToken cancellationToken) =>
        _transport.ExecuteAsync(new Request.AdviseSiloStop(name), cancellationToken);
}
