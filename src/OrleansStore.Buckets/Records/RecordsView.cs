using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>The trees of a <see cref="RecordTable"/> at one moment.</summary>
internal readonly record struct RecordsView(LayeredView<ByKey> ByKey, LayeredView<ByExpiry> ByExpiry, LayeredView<ByOwner> ByOwner)
{
    /// <inheritdoc cref="LayeredView{TKey}.StoredOnly"/>
    public RecordsView StoredOnly => new(ByKey.StoredOnly, ByExpiry.StoredOnly, ByOwner.StoredOnly);

    /// <summary>An estimate of what a flush writes for the sweeps.</summary>
    public long SweptBytes =>
        ByKey.Sweeps.Sum(static each => each.Bytes) + ByExpiry.Sweeps.Sum(static each => each.Bytes) + ByOwner.Sweeps.Sum(static each => each.Bytes);
}
