using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;

namespace OrleansStore.Client;

/// <summary>A precondition on the record that a write changes, as in compare-and-set. The default value is <see cref="None"/>.</summary>
public readonly struct WriteCondition
{
    private readonly GuardKind _kind;
    private readonly Revision _revision;
    private readonly ReadOnlyMemory<byte> _value;

    private WriteCondition(GuardKind kind, Revision revision = default, ReadOnlyMemory<byte> value = default)
    {
        _kind = kind;
        _revision = revision;
        _value = value;
    }

    /// <summary>The write is unconditional.</summary>
    public static WriteCondition None => default;

    /// <summary>Whether there is a condition; false for <see cref="None"/>.</summary>
    public bool IsGiven => _kind != default;

    /// <summary>There is a record.</summary>
    public static WriteCondition Exists => new(GuardKind.Exists);

    /// <summary>There is no record.</summary>
    public static WriteCondition NotExists => new(GuardKind.NotExists);

    /// <summary>There is a record that was last changed at this revision.</summary>
    public static WriteCondition RevisionIs(Revision revision) => new(GuardKind.RevisionIn, revision);

    /// <summary>There is a record with exactly this value; its content type does not matter.</summary>
    /// <param name="value">At most <see cref="StoreLimits.MaxValueBytes"/>. The bytes are not copied, so do not modify them until the write completes.</param>
    public static WriteCondition ValueIs(ReadOnlyMemory<byte> value) => new(GuardKind.ValueEquals, value: value);

    /// <summary>There is a record whose value is exactly the UTF-8 bytes of this text.</summary>
    [OverloadResolutionPriority(-1)]
    public static WriteCondition ValueIs(string value) => ValueIs(Encoding.UTF8.GetBytes(value));

    /// <summary>Requires that a record is unchanged since it was read: it has the same revision, or is still absent.</summary>
    /// <param name="item">The record that was read; null if there was none.</param>
    public static WriteCondition Unchanged(StoreItem? item) => item is null ? NotExists : RevisionIs(item.Revision);

    /// <inheritdoc cref="Unchanged(StoreItem?)"/>
    /// <typeparam name="T">The type of the value.</typeparam>
    public static WriteCondition Unchanged<T>(StoreItem<T>? item) => item is null ? NotExists : RevisionIs(item.Revision);

    /// <summary>Checks the condition against a record that a transaction has read.</summary>
    /// <param name="item">The record with its value; null if it does not exist.</param>
    public bool IsMetBy(StoreItem? item) => _kind switch
    {
        0 => true,
        GuardKind.Exists => item is not null,
        GuardKind.NotExists => item is null,
        GuardKind.RevisionIn => item?.Revision == _revision,
        _ => item is not null && item.Value.Span.SequenceEqual(_value.Span),
    };

    /// <summary>The kind of the condition; 0 for none.</summary>
    internal GuardKind Kind => _kind;

    /// <summary>The revision that <see cref="RevisionIs"/> requires.</summary>
    internal Revision Revision => _revision;

    /// <summary>Returns this condition if it can apply to a file.</summary>
    /// <exception cref="ArgumentException">It compares a value.</exception>
    internal WriteCondition ForFile() =>
        _kind != GuardKind.ValueEquals ? this : throw new ArgumentException("A condition cannot compare the bytes of a file. Compare its revision instead.");

    /// <summary>The transaction of one operation under this condition.</summary>
    /// <exception cref="ArgumentException">Key, value or condition are out of their range.</exception>
    internal Transaction Guarding(Operation operation) => new(ToGuards(operation.Key), [operation], StoreLimits.MaxValueBytes);

    internal ImmutableArray<Guard> ToGuards(StoreKey key) => _kind switch
    {
        0 => [],
        GuardKind.Exists => [Guard.Exists(key)],
        GuardKind.NotExists => [Guard.NotExists(key)],
        GuardKind.RevisionIn => [Guard.RevisionIn(key, _revision)],
        _ => [Guard.ValueEquals(key, _value)],
    };
}
