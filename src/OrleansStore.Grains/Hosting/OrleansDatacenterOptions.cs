using System.Net;
using Microsoft.AspNetCore.Connections;

namespace OrleansStore.Grains.Hosting;

/// <summary>The options of a dedicated store silo: the store itself and the cluster's endpoints.</summary>
public sealed class OrleansDatacenterOptions
{
    internal static readonly TimeSpan MinSiloTimeout = TimeSpan.FromSeconds(3);
    internal static readonly TimeSpan MaxSiloTimeout = TimeSpan.FromMinutes(5);

    private readonly TimeSpan? _siloTimeout;

    /// <summary>The options of the store.</summary>
    public required OrleansStoreOptions Store { get; init; }

    /// <summary>The address that the silo listens at and is known by. Default: loopback.</summary>
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    /// <summary>The port for the other silos of the cluster, in [1, 65535].</summary>
    public required int SiloPort { get; init; }

    /// <summary>The port for clients and other datacenters, in [1, 65535]. It must differ from the silo port.</summary>
    public required int GatewayPort { get; init; }

    /// <summary>
    /// Configures how the silos of the cluster find each other, for example through a database table. Null needs no database: silos with their
    /// own disks then exchange the table among themselves. Several silos that share <see cref="OrleansStoreOptions.Postgres"/> need a provider.
    /// </summary>
    public Action<ISiloBuilder>? Clustering { get; init; }

    /// <summary>
    /// How long a silo may be silent before the others evict it, from 3 seconds to 5 minutes. The default is 3 seconds with a shared database, where the
    /// buckets of a dead silo wait for its eviction, and otherwise 15 seconds.
    /// </summary>
    public TimeSpan SiloTimeout { get => _siloTimeout ?? DefaultSiloTimeout(Store.Postgres is not null); init => _siloTimeout = value; }

    /// <summary>Adds the grain storage <see cref="OrleansStoreOptions.BackupStorageName"/>; null keeps that state in memory.</summary>
    public Action<ISiloBuilder>? BackupStorage { get; set; }

    /// <summary>Middleware for incoming gateway connections, such as a connection limit, or null for none.</summary>
    public Action<IConnectionBuilder>? GatewayConnections { get; set; }

    /// <summary>Returns all errors, each with the offending values. The list is empty if the options are valid.</summary>
    public IReadOnlyList<string> Validate()
    {
        List<string> mistakes = [];
        if (SiloPort == GatewayPort)
        {
            mistakes.Add($"The silo port {SiloPort} and the gateway port {GatewayPort} must differ.");
        }

        if (SiloTimeout < MinSiloTimeout || SiloTimeout > MaxSiloTimeout)
        {
            mistakes.Add($"SiloTimeout = {SiloTimeout} must be from {MinSiloTimeout} to {MaxSiloTimeout}.");
        }

        if (!Store.Security.IsTls && !Store.Security.InsecurePeers && !IPAddress.IsLoopback(Address))
        {
            mistakes.Add($"A silo beyond loopback ({Address}) needs mutual TLS: set a certificate, or --insecure-peers.");
        }

        return [.. mistakes, .. Store.Validate()];
    }

    internal static TimeSpan DefaultSiloTimeout(bool hasDatabase) => hasDatabase ? MinSiloTimeout : TimeSpan.FromSeconds(15);
}
