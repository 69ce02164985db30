namespace OrleansStore.Placement.Rings;

/// <summary>Identifies the ring that a token belongs to. The value is an input of the token hash, so it must never change.</summary>
internal enum Ring
{
    /// <summary>Decides which buckets a datacenter takes first.</summary>
    Assignment = 1,

    /// <summary>
    /// Decides the order in which the datacenters of a bucket campaign after its primary. This needs a separate ring. The later a datacenter joined, the more
    /// likely it is to hold the buckets near its tokens on the assignment ring, so that ring would rank it first for them.
    /// </summary>
    Succession = 2,
}
