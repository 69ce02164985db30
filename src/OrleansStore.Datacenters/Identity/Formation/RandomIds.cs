namespace OrleansStore.Datacenters.Identity.Formation;

/// <summary>Draws ids that must never repeat. Zero is never a valid id.</summary>
internal static class RandomIds
{
    public static ulong DrawIncarnation(IRandomSource random)
    {
        ulong incarnation;
        do
        {
            incarnation = random.NextUInt64() & ReplicaId.MaxIncarnation;
        }
        while (incarnation == 0);

        return incarnation;
    }

    public static StoreId DrawStoreId(IRandomSource random)
    {
        StoreId id;
        do
        {
            id = new StoreId(new UInt128(random.NextUInt64(), random.NextUInt64()));
        }
        while (id == StoreId.None);

        return id;
    }
}
