using System.Runtime.CompilerServices;
using System.Text;

namespace OrleansStore;

/// <content>
/// Keys and values as UTF-8 text. These overloads have a lower priority, so that <c>default</c> and <c>null</c> select the overloads that take bytes.
/// </content>
public sealed partial class Guard
{
    /// <inheritdoc cref="Exists(StoreKey)"/>
    [OverloadResolutionPriority(-1)]
    public static Guard Exists(string key) => Exists(StoreKey.FromText(key));

    /// <inheritdoc cref="NotExists(StoreKey)"/>
    [OverloadResolutionPriority(-1)]
    public static Guard NotExists(string key) => NotExists(StoreKey.FromText(key));

    /// <inheritdoc cref="RevisionIn(StoreKey, ReadOnlySpan{Revision})"/>
    [OverloadResolutionPriority(-1)]
    public static Guard RevisionIn(string key, params ReadOnlySpan<Revision> revisions) => RevisionIn(StoreKey.FromText(key), revisions);

    /// <inheritdoc cref="RevisionNotIn(StoreKey, ReadOnlySpan{Revision})"/>
    [OverloadResolutionPriority(-1)]
    public static Guard RevisionNotIn(string key, params ReadOnlySpan<Revision> revisions) => RevisionNotIn(StoreKey.FromText(key), revisions);

    /// <inheritdoc cref="ValueEquals(StoreKey, ReadOnlyMemory{byte})"/>
    [OverloadResolutionPriority(-1)]
    public static Guard ValueEquals(string key, ReadOnlyMemory<byte> value) => ValueEquals(StoreKey.FromText(key), value);

    /// <inheritdoc cref="ValueEquals(StoreKey, ReadOnlyMemory{byte})"/>
    [OverloadResolutionPriority(-1)]
    public static Guard ValueEquals(string key, string value) => ValueEquals(StoreKey.FromText(key), Encoding.UTF8.GetBytes(value));

    /// <inheritdoc cref="ValueEquals(StoreKey, ReadOnlyMemory{byte})"/>
    [OverloadResolutionPriority(-1)]
    public static Guard ValueEquals(StoreKey key, string value) => ValueEquals(key, Encoding.UTF8.GetBytes(value));

    /// <inheritdoc cref="Compare(StoreKey, CompareField, CompareOperator, ulong)"/>
    [OverloadResolutionPriority(-1)]
    public static Guard Compare(string key, CompareField field, CompareOperator op, ulong number) => Compare(StoreKey.FromText(key), field, op, number);

    /// <inheritdoc cref="Compare(StoreKey, CompareOperator, ReadOnlyMemory{byte})"/>
    [OverloadResolutionPriority(-1)]
    public static Guard Compare(string key, CompareOperator op, ReadOnlyMemory<byte> value) => Compare(StoreKey.FromText(key), op, value);

    /// <inheritdoc cref="Compare(StoreKey, CompareOperator, ReadOnlyMemory{byte})"/>
    [OverloadResolutionPriority(-1)]
    public static Guard Compare(string key, CompareOperator op, string value) => Compare(StoreKey.FromText(key), op, Encoding.UTF8.GetBytes(value));

    /// <inheritdoc cref="CompareRange(StoreKey, CompareField, CompareOperator, ulong)"/>
    [OverloadResolutionPriority(-1)]
    public static Guard CompareRange(string prefix, CompareField field, CompareOperator op, ulong number) =>
        CompareRange(StoreKey.FromText(prefix), field, op, number);

    /// <inheritdoc cref="CompareRange(StoreKey, CompareOperator, ReadOnlyMemory{byte})"/>
    [OverloadResolutionPriority(-1)]
    public static Guard CompareRange(string prefix, CompareOperator op, ReadOnlyMemory<byte> value) => CompareRange(StoreKey.FromText(prefix), op, value);

    /// <inheritdoc cref="CompareRange(StoreKey, CompareOperator, ReadOnlyMemory{byte})"/>
    [OverloadResolutionPriority(-1)]
    public static Guard CompareRange(string prefix, CompareOperator op, string value) =>
        CompareRange(StoreKey.FromText(prefix), op, Encoding.UTF8.GetBytes(value));

    /// <inheritdoc cref="CompareLease(StoreKey, CompareOperator, LeaseId?)"/>
    [OverloadResolutionPriority(-1)]
    public static Guard CompareLease(string key, CompareOperator op, LeaseId? lease) => CompareLease(StoreKey.FromText(key), op, lease);

    /// <inheritdoc cref="CompareRangeLease(StoreKey, CompareOperator, LeaseId?)"/>
    [OverloadResolutionPriority(-1)]
    public static Guard CompareRangeLease(string prefix, CompareOperator op, LeaseId? lease) => CompareRangeLease(StoreKey.FromText(prefix), op, lease);
}
