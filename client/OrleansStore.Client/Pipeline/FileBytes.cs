namespace OrleansStore.Client.Pipeline;

/// <summary>Bytes of a file with their CRC-32C, which the store verifies.</summary>
internal readonly record struct FileBytes(ReadOnlyMemory<byte> Memory, uint Crc32C)
{
    public static FileBytes Of(ReadOnlyMemory<byte> memory) => new(memory, Castagnoli.Append(0, memory.Span));
}
