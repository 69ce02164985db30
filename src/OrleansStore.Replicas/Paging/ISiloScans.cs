namespace OrleansStore.Service.Paging;

/// <summary>Reads many buckets with one request to a silo, and wakes none of them. Safe for concurrent use.</summary>
internal interface ISiloScans
{
    /// <summary>Returns the answer of a silo, which may be this one; null if it could not answer.</summary>
    Task<SiloPage?> ScanAsync(SiloId silo, SiloScan scan);

    /// <summary>Does the part of a scan of this silo that waits for the network. It reads no records.</summary>
    Task<ScanProof> ProveAsync(SiloScan scan);
}
