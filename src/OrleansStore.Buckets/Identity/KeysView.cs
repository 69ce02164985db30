using OrleansStore.Buckets.Tables;

namespace OrleansStore.Buckets.Identity;

/// <summary>The idempotency keys of a bucket at one moment.</summary>
internal readonly record struct KeysView(LayeredView<KeyByText> ByText, LayeredView<KeyByTime> ByTime);
