using OrleansStore.Placement.Hashing;

namespace OrleansStore.Files.Appends;

/// <summary>The name that an append in flight will leave if it succeeds.</summary>
/// <remarks>
/// Its revision is not known yet. So the append also writes an empty receipt under a random key. The receipt proves that this append has succeeded, and the
/// version of the name that nothing has followed. Appends are not merged into one write, because each caller's revision must identify the size that it got.
/// </remarks>
/// <param name="Record">The name, with an outdated modify revision.</param>
/// <param name="Receipt">The key of the receipt, which is in the bucket of the name.</param>
internal sealed record ExpectedName(StoreRecord Record, StoreKey Receipt)
{
    // A receipt that expires too early only costs another attempt.
    private static readonly TimeSpan ReceiptTimeToLive = TimeSpan.FromSeconds(10);

    /// <summary>The step that the append in flight must have.</summary>
    public Operation Proof => Operation.Put(Receipt, default, expiry: Expiry.After(ReceiptTimeToLive));

    /// <summary>The guards that hold only if the name is as expected.</summary>
    public Guard[] Guards =>
    [
        Guard.Exists(Receipt),
        Guard.Compare(Record.Key, CompareField.CreateRevision, CompareOperator.Equal, Record.CreateRevision.Value),
        Guard.Compare(Record.Key, CompareField.Version, CompareOperator.Equal, Record.Version),
    ];

    /// <summary>Returns the name after a put that keeps its expiry and its lease.</summary>
    public static ExpectedName After(StoreRecord name, Operation put, IRandomSource random) => new(
        name with { Value = put.Value, ValueBytes = put.Value.Length, Version = name.Version + 1 },
        ContentKeys.Of(ContentKind.Receipt, FileHash.BitsOf(name.Key.Bytes.Span), BitConverter.GetBytes(random.NextUInt64())));
}
