using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Client.Typed;

/// <summary>Converts whole values and records with a serializer.</summary>
internal static class ValueSerializerExtensions
{
    public static ReadOnlyMemory<byte> ToBytes<T>(this IValueSerializer<T> serializer, T value)
    {
        // The buffer is not pooled: a cancelled write may still be sending it.
        var buffer = new ArrayBufferWriter<byte>();
        serializer.Serialize(value, buffer);
        return buffer.WrittenMemory;
    }

    /// <summary>Converts a value that is an update of a stored record, which may be missing.</summary>
    public static ReadOnlyMemory<byte> ToBytes<T>(this IValueSerializer<T> serializer, T value, StoreItem? stored) =>
        serializer is JsonValueSerializer<T> json && stored is not null ? json.Update(value, stored.Value) : serializer.ToBytes(value);

    [return: NotNullIfNotNull(nameof(item))]
    public static StoreItem<T>? Read<T>(this IValueSerializer<T> serializer, StoreItem? item) => item is null
        ? null
        : new StoreItem<T>(item.Key, item.Revision, serializer.Deserialize(item.Key, item.Value.Span))
        {
            ExpiresAt = item.ExpiresAt,
            Lease = item.Lease,
            Flags = item.Flags,
        };

    public static StoreItem<T>? Read<T>(this IValueSerializer<T> serializer, StoreRecord? record) => record is null
        ? null
        : new StoreItem<T>(record.Key, record.ModifyRevision, serializer.Deserialize(record.Key, record.Value.Span))
        {
            ExpiresAt = record.ExpiresAt is { } end ? DateTimeOffset.FromUnixTimeMilliseconds(end.UnixMilliseconds) : null,
            Lease = record.Owner is { Kind: RecordOwnerKind.Lease } owner ? new LeaseId(owner.Id) : null,
            Flags = record.Flags,
        };

    private static T Deserialize<T>(this IValueSerializer<T> serializer, StoreKey key, ReadOnlySpan<byte> value)
    {
        try
        {
            return serializer.Deserialize(value);
        }
        catch (FormatException error) when (serializer is JsonValueSerializer<T>)
        {
            throw new FormatException($"Key '{key}' cannot be read. {error.Message}", error.InnerException);
        }
    }
}
