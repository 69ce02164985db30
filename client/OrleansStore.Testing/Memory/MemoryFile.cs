using OrleansStore.Storage.Files;

namespace OrleansStore.Testing.Memory;

/// <summary>An open file. All handles of a file share its stream and lock it for each call.</summary>
internal sealed class MemoryFile(string path, MemoryStream content) : IFile, IBlockingFile
{
    public string Path => path;

    public ValueTask<long> GetLengthAsync() => new(GetLength());

    public long GetLength()
    {
        lock (content)
        {
            return content.Length;
        }
    }

    public ValueTask<int> ReadAsync(long offset, Memory<byte> buffer) => new(Read(offset, buffer.Span));

    public int Read(long offset, Span<byte> buffer)
    {
        lock (content)
        {
            content.Position = offset;
            return content.Read(buffer);
        }
    }

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data)
    {
        lock (content)
        {
            content.Position = offset;
            content.Write(data.Span);
            return default;
        }
    }

    public ValueTask SetLengthAsync(long length)
    {
        lock (content)
        {
            content.SetLength(length);
            return default;
        }
    }

    public ValueTask SyncAsync() => default;

    public ValueTask DisposeAsync() => default;

    public void Dispose()
    {
    }
}
