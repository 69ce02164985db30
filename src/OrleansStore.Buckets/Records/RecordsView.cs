using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Records;

/// <summary>The trees of a <see cref="RecordTable"/> at one moment.</summary>
internal readonly record struct RecordsView(LayeredView<ByKey> ByKey, LayeredView<ByExpiry> ByExpiry, LayeredView<ByOwner> ByOwner);
