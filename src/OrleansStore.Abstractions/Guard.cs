using System.Collections.Immutable;

namespace OrleansStore;

/// <summary>One condition of a <see cref="Transaction"/>. Immutable; created only by the factory methods, which validate.</summary>
public sealed partial class Guard
{
    private Guard(GuardKind kind, StoreKey key, ImmutableArray<Revision> revisions, ReadOnlyMemory<byte> value)
    {
        if (key.IsDefault)
        {
            throw new ArgumentException("A guard needs a key.", nameof(key));
        }

        Kind = kind;
        Key = key;
        Revisions = revisions;
        Value = value;
    }

    /// <summary>The kind of condition.</summary>
    public GuardKind Kind { get; }

    /// <summary>The key that the condition tests.</summary>
    public StoreKey Key { get; private set; }

    /// <summary>The revisions of <see cref="GuardKind.RevisionIn"/> and <see cref="GuardKind.RevisionNotIn"/>; empty for other kinds.</summary>
    public ImmutableArray<Revision> Revisions { get; }

    /// <summary>The operand of <see cref="GuardKind.ValueEquals"/> and of value and lease comparisons; empty for other kinds.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    /// <summary>The key has a record.</summary>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value.</exception>
    public static Guard Exists(StoreKey key) => new(GuardKind.Exists, key, [], default);

    /// <summary>The key has no record.</summary>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value.</exception>
    public static Guard NotExists(StoreKey key) => new(GuardKind.NotExists, key, [], default);

    /// <summary>The key has a record that was last changed at one of these revisions.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revisions">1 to <see cref="StoreLimits.MaxGuardRevisions"/> revisions, in any order.</param>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value, or the number of revisions is out of range.</exception>
    public static Guard RevisionIn(StoreKey key, params ReadOnlySpan<Revision> revisions) =>
        new(GuardKind.RevisionIn, key, Validated(revisions), default);

    /// <summary>The key has no record, or one that was last changed at none of these revisions.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revisions">1 to <see cref="StoreLimits.MaxGuardRevisions"/> revisions, in any order.</param>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value, or the number of revisions is out of range.</exception>
    public static Guard RevisionNotIn(StoreKey key, params ReadOnlySpan<Revision> revisions) =>
        new(GuardKind.RevisionNotIn, key, Validated(revisions), default);

    /// <summary>The key has a record with this value; its content type does not matter.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">
    /// At most <see cref="StoreLimits.MaxValueBytes"/>. The bytes are not copied, so do not modify them until the request completes.
    /// </param>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value, or <paramref name="value"/> is too long.</exception>
    public static Guard ValueEquals(StoreKey key, ReadOnlyMemory<byte> value)
    {
        if (value.Length > StoreLimits.MaxValueBytes)
        {
            throw new ArgumentException($"The value has {value.Length} bytes; at most {StoreLimits.MaxValueBytes} are allowed.", nameof(value));
        }

        return new Guard(GuardKind.ValueEquals, key, [], value);
    }

    /// <summary>The deadline of <see cref="GuardKind.Before"/>.</summary>
    internal WallTime Deadline { get; private init; }

    /// <summary>The applied time of the key's bucket is before a deadline.</summary>
    /// <remarks>
    /// A transaction over several buckets checks it in the vote, and may commit after the deadline. Linearizable reads of its keys wait until then.
    /// </remarks>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value, or <paramref name="deadline"/> cannot be stored.</exception>
    internal static Guard Before(StoreKey key, WallTime deadline) => deadline.IsStorable
        ? new Guard(GuardKind.Before, key, [], default) { Deadline = deadline }
        : throw new ArgumentOutOfRangeException(nameof(deadline), deadline, "The deadline is out of range.");

    private static ImmutableArray<Revision> Validated(ReadOnlySpan<Revision> revisions)
    {
        if (revisions.Length is 0 or > StoreLimits.MaxGuardRevisions)
        {
            throw new ArgumentException($"A guard lists {revisions.Length} revisions; 1 to {StoreLimits.MaxGuardRevisions} are allowed.", nameof(revisions));
        }

        return [.. revisions];
    }

    /// <summary>The keyspace of <see cref="Key"/>; null for the keyspace of the store that executes the transaction.</summary>
    public string? Keyspace { get; private set; }

    /// <summary>Returns a copy that refers to the key in another keyspace, so that one transaction can span several keyspaces.</summary>
    /// <param name="keyspace">The keyspace name; null for the keyspace of the store that executes the transaction.</param>
    public Guard In(string? keyspace)
    {
        if (keyspace == Keyspace)
        {
            return this;
        }

        var moved = (Guard)MemberwiseClone();
        moved.Keyspace = keyspace;
        return moved;
    }
}
