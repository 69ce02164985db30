using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>
/// An atomic request. If all guards hold, all operations are applied at one revision. Otherwise nothing is applied, or the operations of
/// <see cref="Otherwise"/> are. The keys may be in any buckets and keyspaces.
/// </summary>
/// <remarks>
/// <para>Put, delete, compare-and-set and put-if-absent are its short forms. Guards and reads see the state before the operations. Immutable.</para>
/// <para>The keys of each range must share a partition key, unless the keyspace has one bucket.</para>
/// </remarks>
public sealed class Transaction
{
    // Applying a step takes about as long as replicating this many bytes.
    private const int StepWeight = 1024;

    // The members that a plain write lacks are kept apart, because every replica creates a transaction for each write.
    private RareMembers? _rare;

    /// <summary>Creates a transaction.</summary>
    /// <param name="guards">
    /// At most <see cref="StoreLimits.MaxGuards"/> guards. The result identifies the first that fails. Several guards may test the same key.
    /// </param>
    /// <param name="operations">At most <see cref="StoreLimits.MaxOperations"/>, no key twice.</param>
    /// <param name="maxValueBytes">The longest value allowed, in [0, <see cref="StoreLimits.MaxValueBytes"/>].</param>
    /// <exception cref="ArgumentException">
    /// There are no guards and no operations, there are too many, a key is changed twice, a value is longer than <paramref name="maxValueBytes"/>, or the total
    /// size exceeds <see cref="StoreLimits.MaxTransactionBytes"/>.
    /// </exception>
    public Transaction(ImmutableArray<Guard> guards, ImmutableArray<Operation> operations, int maxValueBytes = StoreLimits.DefaultMaxValueBytes)
        : this(guards, operations, otherwise: default, maxValueBytes)
    {
    }

    /// <summary>Creates a transaction with two branches.</summary>
    /// <param name="guards">The conditions that select the branch.</param>
    /// <param name="operations">The operations to apply if all guards hold. No key may be changed twice.</param>
    /// <param name="otherwise">
    /// The operations to apply if a guard fails; may be empty. With the default value there is no second branch, and the transaction fails instead. Both
    /// branches together have at most <see cref="StoreLimits.MaxOperations"/> steps.
    /// </param>
    /// <param name="maxValueBytes">The longest value allowed, in [0, <see cref="StoreLimits.MaxValueBytes"/>].</param>
    /// <exception cref="ArgumentException">
    /// As for the other constructor; or there is a second branch without a guard; or a lock is acquired together with a second branch or a comparison.
    /// </exception>
    public Transaction(
        ImmutableArray<Guard> guards,
        ImmutableArray<Operation> operations,
        ImmutableArray<Operation> otherwise,
        int maxValueBytes = StoreLimits.DefaultMaxValueBytes)
        : this(guards, operations, otherwise, maxValueBytes, usesRanges: false)
    {
        if (HasOtherwise && Guards.IsEmpty)
        {
            throw new ArgumentException("A transaction with a second branch needs a guard that selects the branch.", nameof(otherwise));
        }
    }

    private Transaction(
        ImmutableArray<Guard> guards, ImmutableArray<Operation> operations, ImmutableArray<Operation> otherwise, int maxValueBytes, bool usesRanges)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(maxValueBytes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(maxValueBytes, StoreLimits.MaxValueBytes);
        guards = guards.IsDefault ? [] : guards;
        operations = operations.IsDefault ? [] : operations;
        AllOperations = otherwise.IsDefaultOrEmpty ? operations : operations.AddRange(otherwise);
        CheckCounts(guards, AllOperations);
        Weight = CheckBytes(guards, AllOperations, maxValueBytes) + (AllOperations.Length * StepWeight);
        CheckKeysDiffer(operations);
        CheckKeysDiffer(otherwise.IsDefault ? [] : otherwise);
        UsesLocks = CheckLocks(guards, AllOperations);
        UsesLeases = CheckLeases(AllOperations);
        UsesFiles = FindFiles(guards, AllOperations);
        HasOtherwise = !otherwise.IsDefault;
        _rare = HasOtherwise ? new RareMembers(otherwise, Tickets: null) : null;
        IsExtended = HasOtherwise || usesRanges || FindExtension(guards, operations);
        IsReadOnly = AllOperations.All(static operation => operation.IsRead);
        NamesKeyspaces = guards.Any(static guard => guard.Keyspace is not null) || AllOperations.Any(static operation => operation.Keyspace is not null);
        if (IsExtended && AllOperations.Any(static operation => operation.Kind == OperationKind.Lock || (!operation.IsRead && LeaseId.IsLease(operation.Key))))
        {
            throw new ArgumentException("A transaction that acquires a lock, or creates or revokes a lease, cannot have compares, reads or a second branch.",
                nameof(operations));
        }

        UsesRanges = IsExtended && (CheckRanges(guards, AllOperations) || usesRanges);
        Guards = guards;
        Operations = operations;
    }

    /// <summary>
    /// Wraps an ordered transaction, so that it is routed, forwarded and deduplicated like any other. <see cref="AllOperations"/> lists its puts for quotas.
    /// </summary>
    internal Transaction(OrderedTransaction ordered)
    {
        (Ordered, IsExtended, IsReadOnly) = (ordered, true, ordered.IsReadOnly);
        (Guards, Operations) = ([], []);
        Weight = (int)ordered.Bytes + (ordered.AllSteps.Length * StepWeight);
        AllOperations = ordered.AllSteps is [{ Write: { } only }] ? [only] : [.. ordered.AllSteps.Select(static step => step.Write).OfType<Operation>()];
    }

    /// <summary>The ordered transaction that takes the place of guards and operations; null for none.</summary>
    internal OrderedTransaction? Ordered { get; }

    /// <summary>An estimate of the work that it causes, in bytes.</summary>
    internal int Weight { get; }

    /// <summary>Whether the caller does not need the revision. This is a hint for the router, and no part of the logged or fingerprinted content.</summary>
    internal bool OmitsRevision { get; private set; }

    /// <summary>The conditions, in the order in which they are tried.</summary>
    public ImmutableArray<Guard> Guards { get; }

    /// <summary>The changes, in the order of their events.</summary>
    public ImmutableArray<Operation> Operations { get; }

    /// <summary>Whether it takes a lock or is protected by one.</summary>
    public bool UsesLocks { get; }

    /// <summary>Whether it grants or revokes a lease, or puts a record with a lease.</summary>
    public bool UsesLeases { get; }

    /// <summary>Whether it uses locks, leases, files or the steps of an extended transaction.</summary>
    public bool NeedsCoordination => UsesLocks || UsesLeases || IsExtended || UsesFiles;

    /// <summary>Whether it has a key, guard or mark that belongs to files.</summary>
    internal bool UsesFiles { get; }

    /// <summary>
    /// Whether it has a <see cref="KeyRange"/>, wide flags or a range deletion among other steps, or is a share of such a transaction. It then has the limits
    /// of an <see cref="OrderedTransaction"/>.
    /// </summary>
    internal bool UsesRanges { get; }

    /// <summary>The operations to apply if a guard fails; empty if there are none.</summary>
    public ImmutableArray<Operation> Otherwise => _rare?.Otherwise ?? [];

    /// <summary>The encoded tickets for unique values that a router has added; null for none. They are logged, but no part of the fingerprint.</summary>
    internal byte[]? Tickets => _rare?.Tickets;

    /// <summary>The request that a router has planned this transaction for; null if the transaction is the request. It needs feature level 10.</summary>
    internal Intent? Intent => _rare?.Intent;

    /// <summary>Whether the puts only move jobs towards their deletion, so that they count as deletions at a limit. It needs feature level 10.</summary>
    internal bool Drains => _rare?.Drains == true;

    /// <summary>Whether a guard or an operation names a document or a job, so that a router must translate it.</summary>
    internal bool HasRoles =>
        AllOperations.Any(static step => step.Role != StepRole.Record) || Guards.Any(static guard => guard.Role != StepRole.Record);

    /// <summary>Whether a guard compares the schema of a collection or the holders of a unique value.</summary>
    internal bool ComparesIndexes => IsExtended && Guards.Any(static guard => guard.Field is CompareField.Schema or CompareField.Holders);

    /// <summary>Whether the transaction has a second branch, so that a failed guard does not fail the transaction.</summary>
    public bool HasOtherwise { get; }

    /// <summary>The operations of both branches.</summary>
    public ImmutableArray<Operation> AllOperations { get; }

    /// <summary>
    /// Whether the transaction uses a second branch, comparisons, reads, increments or a range deletion. The first releases do not support these.
    /// </summary>
    public bool IsExtended { get; }

    /// <summary>Whether both branches only read.</summary>
    public bool IsReadOnly { get; }

    /// <summary>Whether a guard or an operation names its keyspace.</summary>
    public bool NamesKeyspaces { get; }

    /// <summary>Creates a transaction of one operation and the guards it depends on.</summary>
    /// <exception cref="ArgumentException">As for the constructor.</exception>
    public static Transaction Of(Operation operation, params ReadOnlySpan<Guard> guards) => new([.. guards], [operation]);

    /// <summary>Creates a subset of a transaction. It may have a second branch without a guard, because the guards may be in other shares.</summary>
    internal static Transaction CreateShare(
        ImmutableArray<Guard> guards, ImmutableArray<Operation> operations, ImmutableArray<Operation> otherwise, bool usesRanges = false) =>
        new(guards, operations, otherwise, StoreLimits.MaxValueBytes, usesRanges);

    internal ImmutableArray<Operation> BranchOf(bool succeeded) => succeeded ? Operations : Otherwise;

    /// <summary>Returns the same transaction with <see cref="OmitsRevision"/> set.</summary>
    internal Transaction WithoutRevision()
    {
        var copy = (Transaction)MemberwiseClone();
        copy.OmitsRevision = true;
        return copy;
    }

    /// <summary>Returns the same transaction with other <see cref="Tickets"/>.</summary>
    internal Transaction WithTickets(byte[]? tickets)
    {
        var copy = tickets == Tickets ? this : (Transaction)MemberwiseClone();
        copy._rare = tickets == Tickets ? _rare : (_rare ?? new(Otherwise, Tickets: null)) with { Tickets = tickets };
        return copy;
    }

    /// <summary>Returns the same transaction with another <see cref="Intent"/> and <see cref="Drains"/>.</summary>
    internal Transaction WithPurpose(Intent? intent, bool drains)
    {
        if (ReferenceEquals(intent, Intent) && drains == Drains)
        {
            return this;
        }

        var copy = (Transaction)MemberwiseClone();
        copy._rare = new RareMembers(Otherwise, Tickets, intent, drains);
        return copy;
    }

    /// <summary>Returns the result as a bucket remembers it for the id of the request; null if a later plan of the request may still be applied.</summary>
    internal WriteResult? ToRemembered(WriteResult result) => (Intent, result.Status) switch
    {
        (not null, WriteStatus.PreconditionFailed) => null,
        ({ } intent, WriteStatus.Applied or WriteStatus.NotFound) => result with { Note = intent.Note },
        _ => result,
    };

    /// <summary>Whether it has operations, and all of them are in one namespace.</summary>
    internal bool IsWithin(NamespaceId space)
    {
        foreach (var operation in AllOperations)
        {
            if (operation.Key.Namespace != space)
            {
                return false;
            }
        }

        return !AllOperations.IsEmpty;
    }

    /// <summary>Whether the outcomes are reported as <see cref="WriteStatus.NotFound"/>: the transaction is plain, and only deleted missing keys.</summary>
    internal bool IsNotFound(ReadOnlySpan<OperationOutcome> outcomes)
    {
        foreach (var outcome in outcomes)
        {
            if (outcome != OperationOutcome.Missing)
            {
                return false;
            }
        }

        return !IsExtended && !outcomes.IsEmpty;
    }

    private static bool CheckRanges(ImmutableArray<Guard> guards, ImmutableArray<Operation> operations)
    {
        var usesRanges = false;
        foreach (var guard in guards)
        {
            usesRanges |= guard.Range is not null && Check(guard.Key.Namespace);
        }

        foreach (var step in operations)
        {
            usesRanges |= (step.Range is not null || step.UpperFlags != 0 || (step.Kind == OperationKind.DeleteRange && operations.Length > 1))
                && Check(step.Key.Namespace);
        }

        return usesRanges;

        static bool Check(NamespaceId space) => space != NamespaceId.System && !space.BelongsToFiles
            ? true
            : throw new ArgumentException("Ranges and wide flags cannot be used on the records of files or on the system records of the store.");
    }

    private static bool CheckLocks(ImmutableArray<Guard> guards, ImmutableArray<Operation> operations)
    {
        foreach (var operation in operations)
        {
            if (operation.Kind == OperationKind.Lock)
            {
                // The revision of the transaction becomes the fence, so no other change may share it.
                return operations.Length == 1
                    ? true : throw new ArgumentException("Acquiring a lock must be the only operation of its transaction.", nameof(operations));
            }

            if (operation.Kind is OperationKind.Put or OperationKind.Increment && LockToken.IsPlace(operation.Key))
            {
                throw new ArgumentException("The record of a lock cannot be written with a put.", nameof(operations));
            }
        }

        foreach (var guard in guards)
        {
            if (guard.Kind == GuardKind.HoldsLock)
            {
                return true;
            }
        }

        return false;
    }

    private static bool CheckLeases(ImmutableArray<Operation> operations)
    {
        var (usesLeases, puts, ends) = (false, false, false);
        foreach (var operation in operations)
        {
            var isOwn = LeaseId.TryRead(operation.Key, out _, out var rest);
            var isLease = isOwn && rest.IsEmpty;
            if (isLease
                && (operation.Kind == OperationKind.Increment
                    || (operation.Kind == OperationKind.Put
                        && (operation.Owner is not null || !(LeaseState.IsValue(operation.Value.Span) || LocalLease.Read(operation.Value.Span) is not null)))))
            {
                throw new ArgumentException("The record of a lease must contain its time to live, and cannot have an owner.", nameof(operations));
            }

            usesLeases |= isOwn;
            ends |= isLease && operation.Kind == OperationKind.Delete;
            puts |= operation.Owner is { Kind: RecordOwnerKind.Lease };
        }

        // A record attached to a revoked lease would never be deleted.
        return puts && ends
            ? throw new ArgumentException("A transaction cannot both revoke a lease and put records with a lease.", nameof(operations))
            : usesLeases || puts;
    }

    private static bool FindFiles(ImmutableArray<Guard> guards, ImmutableArray<Operation> operations) =>
        guards.Any(static guard => guard.Kind == GuardKind.Before || guard.Key.Namespace.BelongsToFiles)
        || operations.Any(static operation => operation.HandsOver || operation.Key.Namespace.BelongsToFiles);

    private static bool FindExtension(ImmutableArray<Guard> guards, ImmutableArray<Operation> operations)
    {
        foreach (var guard in guards)
        {
            if (guard.Kind is GuardKind.Compare or GuardKind.CompareRange)
            {
                return true;
            }
        }

        foreach (var operation in operations)
        {
            if (operation.IsRead || operation.Kind is OperationKind.Increment or OperationKind.DeleteRange || operation.UpperFlags != 0)
            {
                return true;
            }
        }

        return false;
    }

    private static void CheckCounts(ImmutableArray<Guard> guards, ImmutableArray<Operation> operations)
    {
        if (guards.Length > StoreLimits.MaxGuards)
        {
            throw new ArgumentException($"The transaction has {guards.Length} guards; at most {StoreLimits.MaxGuards} are allowed.", nameof(guards));
        }

        if (operations.Length > StoreLimits.MaxOperations)
        {
            throw new ArgumentException(
                $"The transaction has {operations.Length} operations; at most {StoreLimits.MaxOperations} are allowed.", nameof(operations));
        }

        if (guards.Length + operations.Length == 0)
        {
            throw new ArgumentException("A transaction needs at least one guard or operation.", nameof(operations));
        }
    }

    private static int CheckBytes(ImmutableArray<Guard> guards, ImmutableArray<Operation> operations, int maxValueBytes)
    {
        long total = 0;
        foreach (var guard in guards)
        {
            CheckValue(guard.Value, maxValueBytes, nameof(guards));
            total += guard.Key.Bytes.Length + guard.Value.Length;
        }

        foreach (var operation in operations)
        {
            CheckValue(operation.Value, maxValueBytes, nameof(operations));
            total += operation.Key.Bytes.Length + operation.Value.Length + operation.ContentType.Length;
        }

        if (total > StoreLimits.MaxTransactionBytes)
        {
            throw new ArgumentException($"The transaction has {total} bytes; at most {StoreLimits.MaxTransactionBytes} are allowed.", nameof(operations));
        }

        return (int)total;
    }

    private static void CheckValue(ReadOnlyMemory<byte> value, int maxValueBytes, string parameter)
    {
        if (value.Length > maxValueBytes)
        {
            throw new ArgumentException($"A value has {value.Length} bytes; at most {maxValueBytes} are allowed.", parameter);
        }
    }

    private static void CheckKeysDiffer(ImmutableArray<Operation> operations)
    {
        if (operations.Length < 2)
        {
            return;
        }

        var keys = new (StoreKey Key, string? Keyspace)[operations.Length];
        var count = 0;
        foreach (var operation in operations)
        {
            if (operation is { IsRead: false, Range: null })
            {
                keys[count++] = (operation.Key, operation.Keyspace);
            }
        }

        Array.Sort(keys, 0, count);
        for (var i = 1; i < count; i++)
        {
            if (keys[i] == keys[i - 1])
            {
                throw new ArgumentException("The same key appears twice among the operations of the transaction.", nameof(operations));
            }
        }
    }

    private sealed record RareMembers(ImmutableArray<Operation> Otherwise, byte[]? Tickets, Intent? Intent = null, bool Drains = false);
}
