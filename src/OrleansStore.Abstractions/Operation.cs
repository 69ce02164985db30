namespace OrleansStore;

/// <summary>One step of a <see cref="Transaction"/>. Immutable; created only by the factory methods, which validate.</summary>
public sealed partial class Operation
{
    private RareMembers _rare = RareMembers.None;

    private Operation(OperationKind kind, StoreKey key)
    {
        if (key.IsDefault)
        {
            throw new ArgumentException("An operation needs a key.", nameof(key));
        }

        Kind = kind;
        Key = key;
    }

    /// <summary>The kind of operation.</summary>
    public OperationKind Kind { get; }

    /// <summary>The key that the operation applies to.</summary>
    public StoreKey Key { get; private set; }

    /// <summary>The value of a put; empty for a delete.</summary>
    public ReadOnlyMemory<byte> Value { get; private init; }

    /// <summary>The content type of a put; empty if none was given.</summary>
    public string ContentType { get; private init; } = string.Empty;

    /// <summary>The expiry of a put, or of the record that an increment creates.</summary>
    public Expiry Expiry { get; private init; }

    /// <summary>The lease or intent that the record of a put belongs to; null for none.</summary>
    public RecordOwner? Owner { get => _rare.Owner; private init => _rare = value == Owner ? _rare : _rare with { Owner = value }; }

    /// <summary>Opaque bits that a put stores with the record. The store does not interpret them.</summary>
    public uint Flags { get; private set; }

    /// <summary>The upper half of <see cref="WideFlags"/>.</summary>
    internal uint UpperFlags { get => _rare.UpperFlags; private set => _rare = value == UpperFlags ? _rare : _rare with { UpperFlags = value }; }

    /// <summary>The 64-bit flags of a Consul record. <see cref="Flags"/> is their lower half.</summary>
    internal ulong WideFlags => ((ulong)UpperFlags << 32) | Flags;

    /// <summary>Caches the step that the key and the value encode, because several stages of a request need it.</summary>
    internal object? Decoded { get => _rare.Decoded; set => _rare = value == Decoded ? _rare : _rare with { Decoded = value }; }

    /// <summary>Creates or replaces a record.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">
    /// At most <see cref="StoreLimits.MaxValueBytes"/>. The bytes are not copied, so do not modify them until the request completes.
    /// </param>
    /// <param name="contentType">At most <see cref="StoreLimits.MaxContentTypeBytes"/> characters in [0x20, 0x7E]; null or empty for none.</param>
    /// <param name="expiry">When the record expires.</param>
    /// <param name="owner">The lease or intent it belongs to; null for none.</param>
    /// <param name="flags">Opaque bits that a put stores with the record. The store does not interpret them.</param>
    /// <exception cref="ArgumentException">A parameter is out of its range.</exception>
    public static Operation Put(
        StoreKey key,
        ReadOnlyMemory<byte> value,
        string? contentType = null,
        Expiry expiry = default,
        RecordOwner? owner = null,
        uint flags = 0)
    {
        if (value.Length > StoreLimits.MaxValueBytes)
        {
            throw new ArgumentException($"The value has {value.Length} bytes; at most {StoreLimits.MaxValueBytes} are allowed.", nameof(value));
        }

        contentType ??= string.Empty;
        if (contentType.Length > StoreLimits.MaxContentTypeBytes || contentType.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            throw new ArgumentException(
                $"A content type must have at most {StoreLimits.MaxContentTypeBytes} characters, all printable ASCII.", nameof(contentType));
        }

        if (owner is { IsValid: false })
        {
            throw new ArgumentException($"{owner.Value.Kind} is not a valid kind of owner.", nameof(owner));
        }

        return new Operation(OperationKind.Put, key)
        {
            Value = value,
            ContentType = contentType,
            Expiry = expiry,
            Owner = owner,
            Flags = flags,
        };
    }

    /// <summary>Removes a record. A missing record is not a failure; the outcome of the operation reports it.</summary>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value.</exception>
    public static Operation Delete(StoreKey key) => new(OperationKind.Delete, key);

    /// <summary>The keyspace of <see cref="Key"/>; null for the keyspace of the store that executes the transaction.</summary>
    public string? Keyspace { get => _rare.Keyspace; private set => _rare = value == Keyspace ? _rare : _rare with { Keyspace = value }; }

    /// <summary>Returns a copy that refers to the key in another keyspace, so that one transaction can span several keyspaces.</summary>
    /// <param name="keyspace">The keyspace name; null for the keyspace of the store that executes the transaction.</param>
    public Operation In(string? keyspace)
    {
        if (keyspace == Keyspace)
        {
            return this;
        }

        var moved = (Operation)MemberwiseClone();
        moved.Keyspace = keyspace;
        return moved;
    }

    /// <summary>Whether the content that the former record owned gets another owner, so that the bucket writes no trash entry for it.</summary>
    internal bool HandsOver { get; private set; }

    /// <summary>Returns a copy with <see cref="HandsOver"/>. The transaction must compare the revision of the record.</summary>
    /// <exception cref="InvalidOperationException">The operation is neither a put nor a delete.</exception>
    internal Operation HandingOver()
    {
        if (Kind is not (OperationKind.Put or OperationKind.Delete))
        {
            throw new InvalidOperationException($"Only a put or a delete can hand over a content, but this operation is a {Kind}.");
        }

        var marked = (Operation)MemberwiseClone();
        marked.HandsOver = true;
        return marked;
    }

    /// <summary>Whether the deletion of a name adds a delete marker in a versioned directory even if there is no file, as S3 requires.</summary>
    internal bool AlwaysMarks { get; private set; }

    /// <summary>Creates a deletion with <see cref="AlwaysMarks"/>. In log entries below feature level 6, every deletion of a name acts so.</summary>
    internal static Operation MarkDeleted(StoreKey name)
    {
        var delete = Delete(name);
        delete.AlwaysMarks = true;
        return delete;
    }

    /// <summary>Returns a copy of a put with 64-bit flags. Above 32 bits, its transaction has the limits of one with a <see cref="KeyRange"/>.</summary>
    internal Operation WithWideFlags(ulong flags)
    {
        var flagged = Kind == OperationKind.Put ? WithKey(Key) : throw new InvalidOperationException($"Only a put has flags, but this operation is a {Kind}.");
        (flagged.UpperFlags, flagged.Flags) = ((uint)(flags >> 32), unchecked((uint)flags));
        return flagged;
    }

    /// <summary>Returns a copy for another key. The caller ensures that the key suits the kind of operation.</summary>
    internal Operation WithKey(StoreKey key)
    {
        var moved = (Operation)MemberwiseClone();
        (moved.Key, moved.Decoded) = (key, null);
        return moved;
    }

    /// <summary>The members that a plain put or delete lacks. They are kept apart, because every replica decodes each operation.</summary>
    private sealed record RareMembers
    {
        public static readonly RareMembers None = new();

        public RecordOwner? Owner { get; init; }

        public string? Keyspace { get; init; }

        public uint UpperFlags { get; init; }

        public long By { get; init; }

        public long Min { get; init; } = long.MinValue;

        public long Max { get; init; } = long.MaxValue;

        public int Limit { get; init; }

        public KeyRange? Range { get; init; }

        public object? Decoded { get; init; }
    }
}
