using System.Text.Json.Serialization;

namespace OrleansStore.Contract;

/// <summary>The client addresses that the datacenters have announced.</summary>
/// <param name="Store">The id of the store.</param>
/// <param name="Datacenter">The datacenter that answers.</param>
/// <param name="Endpoints">The addresses.</param>
/// <param name="Silo">The silo that answers, if a datacenter has added silos.</param>
internal sealed record EndpointsAnswer(string Store, string Datacenter, IReadOnlyList<EndpointEntry> Endpoints, string? Silo = null);

/// <summary>The client address of a datacenter.</summary>
/// <param name="Datacenter">Its name.</param>
/// <param name="Address">Its URL.</param>
/// <param name="Silo">The silo that announced it, if a datacenter has added silos.</param>
internal sealed record EndpointEntry(string Datacenter, string Address, string? Silo = null);

/// <summary>The datacenters of the store, and the progress of the bucket moves.</summary>
/// <param name="Epoch">The version of the topology.</param>
/// <param name="Done">Whether all buckets have reached their placement.</param>
/// <param name="SettledBuckets">How many buckets have reached their placement.</param>
/// <param name="Buckets">How many buckets there are.</param>
/// <param name="Datacenters">The datacenters.</param>
/// <param name="RemainingSeconds">The estimated time until all buckets have moved.</param>
/// <param name="Copies">After a change: how many replicas must be copied.</param>
/// <param name="Join">After adding a datacenter: the text for its <c>--join</c> option.</param>
internal sealed record TopologyAnswer(
    ulong Epoch, bool Done, int SettledBuckets, int Buckets, [property: JsonPropertyOrder(1)] IReadOnlyList<TopologyEntry> Datacenters,
    long? RemainingSeconds = null, int? Copies = null, string? Join = null);

/// <summary>A datacenter in the topology.</summary>
/// <param name="Id">Its number.</param>
/// <param name="Name">Its name.</param>
/// <param name="Weight">Its relative share of the buckets.</param>
/// <param name="State"><c>active</c> or <c>draining</c>.</param>
/// <param name="Buckets">The number of buckets assigned to it.</param>
/// <param name="Epoch">The topology epoch that it has adopted, or null if it is unreachable.</param>
/// <param name="Region">Its region, unless it counts as a region of its own.</param>
/// <param name="Address">The address of its peer port, as <c>HOST:PORT</c>. Several addresses are separated by commas.</param>
internal sealed record TopologyEntry(
    int Id, string Name, int Weight, string State, int Buckets, [property: JsonPropertyOrder(1)] ulong? Epoch, string? Region = null, string? Address = null);

/// <summary>The releases that run the store, and the feature level of its data.</summary>
/// <param name="Datacenter">The datacenter that answers.</param>
/// <param name="FormatLevel">The feature level of the data.</param>
/// <param name="NewestLevel">The newest feature level that this datacenter's release supports.</param>
/// <param name="CanGoBack">Whether the previous release can still be installed.</param>
/// <param name="RisesAt">When the data will be upgraded automatically, or null if no upgrade is scheduled.</param>
/// <param name="WaitsFor">Why the data cannot be upgraded yet, or null if nothing prevents it.</param>
/// <param name="Datacenters">The release of each datacenter.</param>
internal sealed record VersionAnswer(
    string Datacenter, ushort FormatLevel, ushort NewestLevel, bool CanGoBack, WallTime? RisesAt, string? WaitsFor, IReadOnlyList<VersionEntry> Datacenters);

/// <summary>The release of a datacenter. A member is null if the datacenter has not reported it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Release">The version of its program.</param>
/// <param name="KnownLevel">The newest feature level that its program supports.</param>
/// <param name="DataLevel">The feature level of its data.</param>
internal sealed record VersionEntry(string Name, string? Release, ushort? KnownLevel, ushort? DataLevel);
