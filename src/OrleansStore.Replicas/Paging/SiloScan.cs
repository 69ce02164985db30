using System.Collections.Immutable;

namespace OrleansStore.Service.Paging;

/// <summary>A request to one silo for a linearizable page of the present, over many of its replicas.</summary>
/// <param name="Page">The page that is wanted.</param>
/// <param name="Buckets">Buckets of one keyspace in ascending order, each with the number of splits that the router has planned with. Not empty.</param>
/// <param name="Timeout">How long the silo may wait for its peers.</param>
internal sealed record SiloScan(ScanRequest Page, ImmutableArray<(BucketId Bucket, byte Splits)> Buckets, TimeSpan Timeout)
{
    /// <summary>The proof that this silo has already collected for the same buckets, or null. It is not sent to other silos.</summary>
    public ScanProof? Proof { get; init; }
}

/// <summary>The answer to a <see cref="SiloScan"/>.</summary>
/// <param name="Page">The page over the buckets that were read.</param>
/// <param name="Unread">The other buckets, which must be read through their leaders.</param>
internal sealed record SiloPage(ScanPage Page, ImmutableArray<BucketId> Unread)
{
    /// <summary>The applied index of each bucket that was read, in the order of the request.</summary>
    public ImmutableArray<LogIndex> Indexes { get; init; } = [];
}
