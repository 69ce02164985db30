using System.Buffers;

namespace OrleansStore.Client;

/// <summary>Turns values into bytes and back. Safe for concurrent use.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
public interface IValueSerializer<T>
{
    /// <summary>The content type of the values; null for none.</summary>
    string? ContentType { get; }

    /// <summary>Writes a value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="destination">The buffer to write to; valid until the call returns.</param>
    void Serialize(T value, IBufferWriter<byte> destination);

    /// <summary>Writes a value that is an update of a stored one. A serializer can keep what its read of the stored value has dropped.</summary>
    /// <param name="value">The new value.</param>
    /// <param name="stored">The bytes from which the old value was read; valid until the call returns.</param>
    /// <param name="destination">The buffer to write to; valid until the call returns.</param>
    void SerializeUpdate(T value, ReadOnlySpan<byte> stored, IBufferWriter<byte> destination) => Serialize(value, destination);

    /// <summary>Reads a value.</summary>
    /// <param name="bytes">The output of <see cref="Serialize"/>, possibly written long ago; valid until the call returns.</param>
    /// <exception cref="FormatException">The bytes are not a valid value. Exceptions of other types pass through unchanged.</exception>
    T Deserialize(ReadOnlySpan<byte> bytes);
}
