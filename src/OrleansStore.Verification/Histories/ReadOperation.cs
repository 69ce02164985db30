namespace OrleansStore.Verification.Histories;

/// <summary>A linearizable read of one key.</summary>
/// <param name="Client">The client that issued the read.</param>
/// <param name="Begin">The time at which the request was sent.</param>
/// <param name="End">The time at which the response arrived; null if none did.</param>
/// <param name="Key">The key.</param>
/// <param name="Result">The result; null if no response arrived. Its bucket revision is checked unless it is <see cref="Revision.None"/>.</param>
public sealed record ReadOperation(int Client, TimeSpan Begin, TimeSpan? End, StoreKey Key, ReadResult? Result) : ClientOperation(Client, Begin, End)
{
    /// <inheritdoc/>
    public override OperationFate Fate =>
        End is not null && Result is { Status: ReadStatus.Found or ReadStatus.NotFound } ? OperationFate.Decided : OperationFate.WithoutEffect;
}
