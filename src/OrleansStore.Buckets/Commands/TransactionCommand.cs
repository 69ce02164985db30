namespace OrleansStore.Buckets.Commands;

/// <summary>Applies a <see cref="OrleansStore.Transaction"/>, once for all commands with its request id.</summary>
public sealed class TransactionCommand : BucketCommand
{
    // The encoding of the transaction; empty unless the command was decoded.
    private readonly ReadOnlyMemory<byte> _encoded;

    /// <summary>Creates the command.</summary>
    /// <param name="stamp">The leader's wall-clock time.</param>
    /// <param name="identity">The identity that all attempts of the request share, or the default value for none.</param>
    /// <param name="transaction">The transaction to apply.</param>
    /// <exception cref="ArgumentException">The stamp cannot be stored, or <paramref name="transaction"/> is null.</exception>
    public TransactionCommand(WallTime stamp, RequestIdentity identity, Transaction transaction)
        : base(KindOf(transaction), stamp)
    {
        Identity = identity;
        Transaction = transaction;
    }

    internal TransactionCommand(WallTime stamp, RequestIdentity identity, Transaction transaction, ReadOnlyMemory<byte> encodedTransaction)
        : this(stamp, identity, transaction) => _encoded = encodedTransaction;

    /// <summary>The identity that all attempts of the request share.</summary>
    public RequestIdentity Identity { get; }

    /// <summary>The transaction to apply.</summary>
    public Transaction Transaction { get; }

    /// <summary>The fingerprint that requests with the same id must share. It covers the guards and operations, but not the stamp or the identity.</summary>
    /// <remarks>Nor does it cover the tickets, in which the attempts of a request differ. An intent replaces it.</remarks>
    internal Fingerprint Content => Transaction.Intent is { } intent
        ? new Fingerprint(intent.Content)
        : Fingerprint.Of(_encoded.IsEmpty || Transaction.Tickets is not null ? TransactionCodec.Encode(Transaction.WithTickets(null)) : _encoded.Span);

    private static CommandKind KindOf(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return transaction.Ordered is not null ? CommandKind.OrderedTransaction
            : transaction.IsExtended ? CommandKind.ExtendedTransaction
            : CommandKind.Transaction;
    }
}
