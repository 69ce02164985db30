using Microsoft.Extensions.Logging;
using OrleansStore.Files.Copies;
using OrleansStore.Placement;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Keeping.Hosting;

/// <summary>What <see cref="KeepingService"/> needs from its process.</summary>
/// <param name="Local">The silo of the process.</param>
/// <param name="Router">The router of the default keyspace.</param>
/// <param name="Feed">The buckets that need a keeper, and their changes.</param>
/// <param name="Disks">Gives orders to disks.</param>
/// <param name="Random">The source of copy ids. It is safe for concurrent use.</param>
/// <param name="Logger">The logger.</param>
internal sealed record KeepingEnvironment(StoreSilo Local, KeyspaceRouter Router, ContentFeed Feed, IDiskControl Disks, IRandomSource Random, ILogger Logger)
{
    /// <summary>The length of a full block.</summary>
    public required int BlockBytes { get; init; }
}
