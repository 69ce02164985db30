namespace OrleansStore.Client.Orleans.Calls;

/// <summary>Converts the store's records to client types.</summary>
internal static class StoreItems
{
    public static StepOutcome Of(StepResult step) =>
        new() { Items = [.. step.Records.Select(Of)], Number = step.Number, HasMore = step.HasMore, IsCompacted = step.IsCompacted };

    public static StoreItem Of(StoreRecord record) =>
        new(
            record.Key,
            record.ModifyRevision,
            record.Value,
            record.ValueBytes,
            record.ContentType.Length > 0 ? record.ContentType : StoreItem.DefaultContentType)
        {
            ExpiresAt = record.ExpiresAt is { } end ? DateTimeOffset.FromUnixTimeMilliseconds(end.UnixMilliseconds) : null,
            Lease = record.Owner is { Kind: RecordOwnerKind.Lease } owner ? new LeaseId(owner.Id) : null,
            Flags = record.Flags,
        };
}
