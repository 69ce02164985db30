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

    /// <summary>Reads a value.</summary>
    /// <param name="bytes">The output of <see cref="Serialize"/>, possibly written long ago; valid until the call returns.</param>
    /// <exception cref="FormatException">The bytes are not a valid value. Exceptions of other types pass through unchanged.</exception>
    T Deserialize(ReadOnlySpan<byte> bytes);
}
