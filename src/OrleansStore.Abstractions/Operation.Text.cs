using System.Runtime.CompilerServices;
using System.Text;

namespace OrleansStore;

/// <content>
/// Keys and values as UTF-8 text. These overloads have a lower priority, so that <c>default</c> and <c>null</c> select the overloads that take bytes.
/// </content>
public sealed partial class Operation
{
    private const string TextContentType = "text/plain; charset=utf-8";

    /// <inheritdoc cref="Put(StoreKey, ReadOnlyMemory{byte}, string?, Expiry, RecordOwner?, uint)"/>
    [OverloadResolutionPriority(-1)]
    public static Operation Put(
        string key, ReadOnlyMemory<byte> value, string? contentType = null, Expiry expiry = default, RecordOwner? owner = null, uint flags = 0) =>
        Put(StoreKey.FromText(key), value, contentType, expiry, owner, flags);

    /// <inheritdoc cref="Put(StoreKey, ReadOnlyMemory{byte}, string?, Expiry, RecordOwner?, uint)"/>
    [OverloadResolutionPriority(-1)]
    public static Operation Put(
        string key, string value, string? contentType = TextContentType, Expiry expiry = default, RecordOwner? owner = null, uint flags = 0) =>
        Put(StoreKey.FromText(key), Encoding.UTF8.GetBytes(value), contentType, expiry, owner, flags);

    /// <inheritdoc cref="Put(StoreKey, ReadOnlyMemory{byte}, string?, Expiry, RecordOwner?, uint)"/>
    [OverloadResolutionPriority(-1)]
    public static Operation Put(
        StoreKey key, string value, string? contentType = TextContentType, Expiry expiry = default, RecordOwner? owner = null, uint flags = 0) =>
        Put(key, Encoding.UTF8.GetBytes(value), contentType, expiry, owner, flags);

    /// <inheritdoc cref="Delete(StoreKey)"/>
    [OverloadResolutionPriority(-1)]
    public static Operation Delete(string key) => Delete(StoreKey.FromText(key));

    /// <inheritdoc cref="Get(StoreKey)"/>
    [OverloadResolutionPriority(-1)]
    public static Operation Get(string key) => Get(StoreKey.FromText(key));

    /// <inheritdoc cref="GetRange(StoreKey, int)"/>
    [OverloadResolutionPriority(-1)]
    public static Operation GetRange(string prefix, int limit = 100) => GetRange(StoreKey.FromText(prefix), limit);

    /// <inheritdoc cref="CountRange(StoreKey)"/>
    [OverloadResolutionPriority(-1)]
    public static Operation CountRange(string prefix) => CountRange(StoreKey.FromText(prefix));

    /// <inheritdoc cref="DeleteRange(StoreKey, int)"/>
    [OverloadResolutionPriority(-1)]
    public static Operation DeleteRange(string prefix, int limit = StoreLimits.MaxRangeDeletions) => DeleteRange(StoreKey.FromText(prefix), limit);

    /// <inheritdoc cref="Increment(StoreKey, long, long, long)"/>
    [OverloadResolutionPriority(-1)]
    public static Operation Increment(string key, long by = 1, long min = long.MinValue, long max = long.MaxValue) =>
        Increment(StoreKey.FromText(key), by, min, max);
}
