using System.Buffers.Binary;
using System.Collections.Immutable;
using OrleansStore.Buckets.Commands;

namespace OrleansStore.Buckets.Parts;

/// <summary>One bucket's share of an attempt at a cross-bucket transaction. Immutable.</summary>
/// <remarks>
/// The fingerprint of a request covers the local steps and the list of the other participants. An id that another transaction has used is therefore refused,
/// even if the two share some steps.
/// </remarks>
public sealed class TransactionPart
{
    /// <summary>The most buckets that a transaction can have: one for each guard and operation, so that no split makes it too wide.</summary>
    public const int MaxBuckets = StoreLimits.MaxGuards + StoreLimits.MaxOperations;

    /// <summary>The longest time for which a prepared part can be reserved for its sender to resolve.</summary>
    public static readonly TimeSpan MaxPatience = TimeSpan.FromMinutes(10);

    private Fingerprint? _content;

    /// <summary>Creates a part.</summary>
    /// <param name="id">The attempt.</param>
    /// <param name="others">The other buckets, in ascending order; 1 to <see cref="MaxBuckets"/> - 1.</param>
    /// <param name="patience">How long after the vote only the sender may force an outcome. Whole milliseconds, up to <see cref="MaxPatience"/>.</param>
    /// <param name="identity">The identity that all attempts of the request share.</param>
    /// <param name="transaction">
    /// The guards and operations for this bucket. It must have no single-bucket operations (<see cref="CanBePart"/>).
    /// </param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public TransactionPart(PartId id, ImmutableArray<Participant> others, TimeSpan patience, RequestIdentity identity, Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        ArgumentOutOfRangeException.ThrowIfLessThan(patience, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(patience, MaxPatience);
        if (!id.Made.IsStorable || others.Length is 0 or >= MaxBuckets || identity.Id.Form == RequestIdForm.None || !CanBePart(transaction))
        {
            throw new ArgumentException("The steps are not a valid part of a transaction over several buckets.", nameof(transaction));
        }

        for (var i = 0; i < others.Length; i++)
        {
            if (!others[i].Made.IsStorable || (i > 0 && others[i].Bucket <= others[i - 1].Bucket))
            {
                throw new ArgumentException("The other buckets must be in ascending order.", nameof(others));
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

    /// <summary>How long after the vote only the sender may force an outcome.</summary>
    public TimeSpan Patience { get; }

    /// <summary>The identity that all attempts of the request share.</summary>
    public RequestIdentity Identity { get; }

    /// <summary>The guards and operations of this bucket.</summary>
    public Transaction Transaction { get; }

    /// <summary>
    /// The fingerprint that requests with the same id must share. It covers this bucket's steps and the list of other buckets, which compare their own steps.
    /// </summary>
    internal Fingerprint Content => _content ??= GivenContent ?? ContentOf(Transaction, [.. Others.Select(static other => other.Bucket)]);

    /// <summary>The fingerprint, if a participant comes from a split. It names the founding buckets instead, which only the router knows.</summary>
    internal Fingerprint? GivenContent { get; init; }

    /// <summary>The outcome that the attempt presumes if there is a second branch. Attempts differ in it, so <see cref="Content"/> omits it.</summary>
    internal Presumption Presumed { get; init; }

    /// <summary>
    /// Whether a transaction can be prepared. It cannot take a lock, write a lease or another system record, or be one batch of a prefix deletion.
    /// </summary>
    public static bool CanBePart(Transaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return transaction.AllOperations.All(static step => step.IsRead || (step.Kind != OperationKind.Lock && step.Key.Namespace != NamespaceId.System))
            && (transaction.UsesRanges || !transaction.AllOperations.Any(static step => step.Kind == OperationKind.DeleteRange));
    }

    /// <summary>Without other buckets, this is the fingerprint of a write to one bucket.</summary>
    internal static Fingerprint ContentOf(Transaction transaction, BucketId[] others)
    {
        if (transaction.Intent is { } intent)
        {
            return new Fingerprint(intent.Content);
        }

        var steps = TransactionCodec.Encode(transaction.WithTickets(null));
        var content = new byte[steps.Length + (others.Length * sizeof(ulong))];
        steps.CopyTo(content, 0);
        for (var i = 0; i < others.Length; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(content.AsSpan(steps.Length + (i * sizeof(ulong))), others[i].Packed);
        }

        return Fingerprint.Of(content);
    }
}
