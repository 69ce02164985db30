using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>One step of an <see cref="OrderedTransaction"/>. Immutable; created only by the factory methods, which validate.</summary>
internal sealed class OrderedStep
{
    /// <summary>The highest revision that <see cref="LiftRevision"/> accepts. JavaScript reads integers exactly up to here.</summary>
    public const ulong MaxLiftedRevision = 1UL << 53;

    private const PutOptions AllOptions = (PutOptions)(((int)PutOptions.CountNewLease << 1) - 1);

    private OrderedStep(OrderedStepKind kind) => Kind = kind;

    public OrderedStepKind Kind { get; }

    /// <summary>The conditions without which the step fails. They see the changes of earlier steps.</summary>
    public ImmutableArray<StepCondition> Requires { get; private set; } = [];

    /// <summary>The record of a put, with the low half of its flags; null for other kinds.</summary>
    public Operation? Write { get; private init; }

    /// <summary>The high half of the flags of a put.</summary>
    public uint UpperFlags { get; private init; }

    /// <summary>The options of a put. A deletion can have <see cref="PutOptions.ReturnPrevious"/>.</summary>
    public PutOptions Options { get; private init; }

    /// <summary>The keys of a deletion, a read or <see cref="EndLeasesOf"/>.</summary>
    public KeyRange Range { get; private init; }

    /// <summary>The selection of a read.</summary>
    public RangeQuery Query { get; private init; } = RangeQuery.All;

    /// <summary>The conditions that choose the branch of an <see cref="If"/>.</summary>
    public ImmutableArray<StepCondition> Conditions { get; private init; } = [];

    public ImmutableArray<OrderedStep> Then { get; private init; } = [];

    public ImmutableArray<OrderedStep> Otherwise { get; private init; } = [];

    /// <summary>The lease that a put attaches its record to, or that <see cref="EndLease"/> ends.</summary>
    public LeaseId? Lease { get; private init; }

    /// <summary>The operand of <see cref="Compact"/> and <see cref="LiftRevision"/>.</summary>
    public Revision Revision { get; private init; }

    /// <summary>Creates or replaces a record. The record keeps its <see cref="StoreRecord.LockIndex"/>. The value is not copied.</summary>
    /// <exception cref="ArgumentException">A parameter is out of its range, or a lease is given together with <see cref="PutOptions.KeepLease"/>.</exception>
    public static OrderedStep Put(
        StoreKey key,
        ReadOnlyMemory<byte> value,
        PutOptions options = PutOptions.None,
        LeaseId? lease = null,
        ulong flags = 0,
        string? contentType = null,
        Expiry expiry = default) =>
        Put(Operation.Put(key, value, contentType, expiry, lease?.Owner, unchecked((uint)flags)), options, (uint)(flags >> 32));

    /// <summary>Creates the step for a put whose owner, if it has one, is a lease.</summary>
    /// <exception cref="ArgumentException">As for the other overload.</exception>
    public static OrderedStep Put(Operation put, PutOptions options, uint upperFlags)
    {
        if ((options & ~AllOptions) != 0)
        {
            throw new ArgumentException($"{options} are not valid options of a put.", nameof(options));
        }

        if (put.Owner is not null && (options & PutOptions.KeepLease) != 0)
        {
            throw new ArgumentException("A put cannot both keep the lease of the record and name a lease.", nameof(options));
        }

        var lease = put.Owner is { } owner ? new LeaseId(owner.Id) : (LeaseId?)null;
        return new(OrderedStepKind.Put) { Write = put, UpperFlags = upperFlags, Options = options, Lease = lease };
    }

    /// <summary>Removes all records of a range, however many there are.</summary>
    public static OrderedStep Delete(KeyRange range, bool returnsPrevious = false) =>
        new(OrderedStepKind.Delete) { Range = range, Options = returnsPrevious ? PutOptions.ReturnPrevious : PutOptions.None };

    public static OrderedStep Delete(StoreKey key, bool returnsPrevious = false) => Delete(KeyRange.Of(key), returnsPrevious);

    /// <summary>Counts the records of a range, and returns those that a query selects.</summary>
    /// <exception cref="ArgumentException">The limit is negative, or the order is unknown.</exception>
    public static OrderedStep Read(KeyRange range, RangeQuery? query = null)
    {
        query ??= RangeQuery.All;
        ArgumentOutOfRangeException.ThrowIfNegative(query.Limit);
        return Enum.IsDefined(query.OrderBy)
            ? new(OrderedStepKind.Read) { Range = range, Query = query }
            : throw new ArgumentException($"{query.OrderBy} is not a field to sort by.", nameof(query));
    }

    /// <inheritdoc cref="Read(KeyRange, RangeQuery?)"/>
    public static OrderedStep Read(StoreKey key, RangeQuery? query = null) => Read(KeyRange.Of(key), query);

    /// <summary>Performs one of two branches. The conditions see the state before the transaction, even in a nested step.</summary>
    public static OrderedStep If(ImmutableArray<StepCondition> conditions, ImmutableArray<OrderedStep> then, ImmutableArray<OrderedStep> otherwise) =>
        new(OrderedStepKind.If)
        {
            Conditions = conditions.IsDefault ? [] : conditions,
            Then = then.IsDefault ? [] : then,
            Otherwise = otherwise.IsDefault ? [] : otherwise,
        };

    /// <summary>Fails unless all conditions hold after the earlier steps.</summary>
    public static OrderedStep Check(params ReadOnlySpan<StepCondition> conditions) => new(OrderedStepKind.Check) { Requires = [.. conditions] };

    /// <summary>Revokes a lease, if it exists, after all other steps. Later steps do not see the effects.</summary>
    public static OrderedStep EndLease(LeaseId lease) => new(OrderedStepKind.EndLease) { Lease = lease };

    /// <summary>As <see cref="EndLease"/>, for every lease that owns a record of a range.</summary>
    /// <exception cref="ArgumentException">The range is not in <see cref="NamespaceId.Fronts"/>.</exception>
    public static OrderedStep EndLeasesOf(KeyRange range) => range.Namespace == NamespaceId.Fronts
        ? new(OrderedStepKind.EndLeasesOf) { Range = range }
        : throw new ArgumentException("Leases can be ended only by the records that a protocol front keeps for itself.", nameof(range));

    /// <summary>Sets the compaction mark, below which reads of the past fail. It drops no history and takes no revision.</summary>
    public static OrderedStep Compact(Revision revision) => new(OrderedStepKind.Compact) { Revision = revision };

    /// <summary>Raises the revision of the bucket to the given one unless it is higher already, and sets the compaction mark to the result.</summary>
    /// <exception cref="ArgumentException">The revision is above <see cref="MaxLiftedRevision"/>.</exception>
    public static OrderedStep LiftRevision(Revision revision) => revision.Value <= MaxLiftedRevision
        ? new(OrderedStepKind.LiftRevision) { Revision = revision }
        : throw new ArgumentException($"The revision is {revision.Value}; at most {MaxLiftedRevision} is allowed.", nameof(revision));

    /// <summary>Returns a copy that has no effect, and fails with <see cref="StepOutcome.ConditionFailed"/>, unless all conditions hold.</summary>
    public OrderedStep Requiring(params ReadOnlySpan<StepCondition> conditions)
    {
        var guarded = (OrderedStep)MemberwiseClone();
        guarded.Requires = Requires.AddRange(conditions);
        return guarded;
    }
}
