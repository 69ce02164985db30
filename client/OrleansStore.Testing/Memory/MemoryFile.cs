using OrleansStore.Storage.Files;

namespace OrleansStore.Testing.Memory;

/// <summary>An open file. All handles of a file share its stream and lock it for each call.</summary>
internal sealed class MemoryFile(string path, MemoryStream content) : IFile
{
    public string Path => path;

    public ValueTask<long> GetLengthAsync()
    {
        lock (content)
        {
            return new(content.Length);
        }
    }

    public ValueTask<int> ReadAsync(long offset, Memory<byte> buffer)
    {
        lock (content)
        {
            content.Position = offset;
            return new(content.Read(buffer.Span));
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
}
