using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace OrleansStore.Client.Typed;

/// <summary>Converts whole values and records with a serializer.</summary>
internal static class ValueSerializerExtensions
{
    /// <summary>Converts a value, which is an update if a stored record is given.</summary>
    public static ReadOnlyMemory<byte> ToBytes<T>(this IValueSerializer<T> serializer, T value, ReadOnlyMemory<byte>? stored = null)
    {
        if (stored is null && serializer is JsonValueSerializer<T> json)
        {
            return json.Serialize(value);
        }

        // The buffer is not pooled: a cancelled write may still be sending it.
        var buffer = new ArrayBufferWriter<byte>();
        if (stored is { } old)
        {
            serializer.SerializeUpdate(value, old.Span, buffer);
        }
        else
        {
            serializer.Serialize(value, buffer);
        }

        return buffer.WrittenMemory;
    }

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
