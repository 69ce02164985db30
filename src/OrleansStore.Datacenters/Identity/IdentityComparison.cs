namespace OrleansStore.Datacenters.Identity;

/// <summary>Checks the facts that two processes must agree on before they exchange anything.</summary>
internal static class IdentityComparison
{
    /// <summary>Compares two identities.</summary>
    /// <param name="own">The local identity.</param>
    /// <param name="peer">The peer's identity.</param>
    /// <returns>The first field that differs, with both values, or null if the identities are compatible.</returns>
    /// <remarks>
    /// Epochs may differ, because the side with the older topology receives the newer one over this link. Feature levels may also differ, and the
    /// layer that writes formats uses the lowest.
    /// </remarks>
    public static string? FirstDifference(PeerIdentity own, PeerIdentity peer)
    {
        if (own.BucketCount != peer.BucketCount)
        {
            return Difference("bucket count", PeerIdentity.DescribeBuckets(own.BucketCount), PeerIdentity.DescribeBuckets(peer.BucketCount));
        }

        if (own.Epoch == peer.Epoch && own.TopologyHash != peer.TopologyHash)
        {
            return Difference("topology hash", $"{own.TopologyHash:x16}", $"{peer.TopologyHash:x16}")
                + " (they were started with different datacenters or a different --primary)";
        }

        // A promised store is not held yet. The bootstrap protocol needs this link to determine which of two proposals wins.
        if (!own.HoldsStore || !peer.HoldsStore)
        {
            return null;
        }

        if (own.StoreId != peer.StoreId)
        {
            return Difference("store id", $"{own.StoreId}", $"{peer.StoreId}");
        }

        return own.Founders.AsSpan().SequenceEqual(peer.Founders.AsSpan())
            ? null
            : Difference("founders", string.Join(' ', own.Founders), string.Join(' ', peer.Founders));

        string Difference(string field, string here, string there) => $"{field} differs: {own.Name} has {here}, {peer.Name} has {there}";
    }
}
