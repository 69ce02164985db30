namespace OrleansStore.Contract;

/// <summary>A page of the records that the etcd and Consul fronts and service discovery keep for themselves, in key order.</summary>
/// <param name="Records">The records that belong to no lease. There can be none although more pages follow.</param>
/// <param name="Next">The `start` of the next page, percent-encoded.</param>
internal sealed record FrontRecordsAnswer(IReadOnlyList<FrontRecordBody> Records, string? Next = null);

/// <summary>A record of a front. Only the store interprets its key and value.</summary>
/// <param name="Key">Its key, percent-encoded.</param>
/// <param name="Value">Its value, in base64.</param>
/// <param name="ContentType">Its content type.</param>
/// <param name="Flags">Its flags.</param>
/// <param name="Expires">When it expires.</param>
/// <param name="IfAbsent">In a request: whether an existing record is left alone.</param>
internal sealed record FrontRecordBody(
    StoreKey Key, byte[] Value, string? ContentType = null, long Flags = 0, WallTime? Expires = null, bool IfAbsent = false);
