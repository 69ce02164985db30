using System.Buffers.Binary;
using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Parts;

/// <summary>What one attempt at a transaction over several buckets does in one of them. Immutable.</summary>
public sealed class TransactionPart
{
    /// <summary>The most buckets that a transaction can have.</summary>
    public const int MaxBuckets = 128;

    /// <summary>The longest time that a part can be left alone.</summary>
    public static readonly TimeSpan MaxPatience = TimeSpan.FromMinutes(10);

    private Fingerprint? _content;

    /// <summary>Creates a part.</summary>
    /// <param name="id">The attempt.</param>
    /// <param name="others">The other buckets, in ascending order; 1 to <see cref="MaxBuckets"/> - 1.</param>
    /// <param name="patience">For how long after the vote nobody but the sender concludes the transaction; whole milliseconds up to <see cref="MaxPatience"/>.</param>
    /// <param name="identity">What makes all attempts one request.</param>
    /// <param name="transaction">The guards and operations of this bucket: without a second branch, and without what only one bucket alone can do (<see cref="CanBePart"/>).</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public TransactionPart(PartId id, ImmutableArray<Participant> others, TimeSpan patience, RequestIdentity identity, Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        ArgumentOutOfRangeException.ThrowIfLessThan(patience, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(patience, MaxPatience);
        if (!id.Made.IsStorable || others.Length is 0 or >= MaxBuckets || identity.Id.Form == RequestIdForm.None || !CanBePart(transaction))
        {
            throw new ArgumentException("This is no part of a transaction over several buckets.", nameof(transaction));
        }

        for (var i = 0; i < others.Length; i++)
        {
            if (!others[i].Made.IsStorable || (i > 0 && others[i].Bucket <= others[i - 1].Bucket))
            {
                throw new ArgumentException("The other buckets are not in order.", nameof(others));
            }
        }

        Id = id;
        Others = others;
        Patience = TimeSpan.FromMilliseconds((long)patience.TotalMilliseconds);
        Identity = identity;
        Transaction = transaction;
    }

    /// <summary>The attempt.</summary>
    public PartId Id { get; }

    /// <summary>The other buckets, in ascending order.</summary>
    public ImmutableArray<Participant> Others { get; }

    /// <summary>For how long after the vote nobody but the sender concludes the transaction.</summary>
    public TimeSpan Patience { get; }

    /// <summary>What makes all attempts one request.</summary>
    public RequestIdentity Identity { get; }

    /// <summary>The guards and operations of this bucket.</summary>
    public Transaction Transaction { get; }

    /// <summary>What two requests with one id must share: the steps here, and which other buckets take part. Those compare their own steps.</summary>
    internal Fingerprint Content => _content ??= Fingerprint.Of(EncodeContent());

    /// <summary>Whether a transaction could be one over several buckets. No bucket knows whether the guards of all hold, so there is no second branch; and locks, leases and ranges are taken, made and removed in one
    /// bucket alone.</summary>
    public static bool CanBePart(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return !transaction.HasOtherwise && transaction.Operations.All(static operation =>
            operation.Kind is not (OperationKind.Lock or OperationKind.DeleteRange) && (operation.IsRead || operation.Key.Namespace != NamespaceId.System));
    }

    private byte[] EncodeContent()
    {
        var steps = TransactionCodec.Encode(Transaction);
        var content = new byte[steps.Length + (Others.Length * sizeof(ulong))];
        steps.CopyTo(content, 0);
        for (var i = 0; i < Others.Length; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(content.AsSpan(steps.Length + (i * sizeof(ulong))), Others[i].Bucket.Packed);
        }

        return content;
    }
}
