using Microsoft.Win32.SafeHandles;

namespace OrleansStore.Storage.Files;

internal sealed class LocalFile(string path, SafeFileHandle handle) : IFile, IBlockingFile
{
    private bool _bypassesCache;

    public string Path => path;

    public ValueTask<long> GetLengthAsync() => ValueTask.FromResult(GetLength());

    public long GetLength() => RandomAccess.GetLength(handle);

    public ValueTask<int> ReadAsync(long offset, Memory<byte> buffer) => ValueTask.FromResult(Read(offset, buffer.Span));

    public int Read(long offset, Span<byte> buffer)
    {
        var total = 0;
        while (total < buffer.Length)
        {
            var read = RandomAccess.Read(handle, buffer[total..], offset + total);
            if (read == 0)
            {
                break;
            }

            total += read;
        }

        return total;
    }

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data)
    {
        try
        {
            if (!_bypassesCache || !NativeCache.TryWriteDirectly(handle, data.Span, offset))
            {
                RandomAccess.Write(handle, data.Span, offset);
            }
        }
        catch (IOException reason) when (DiskFullException.IsReasonOf(reason))
        {
            throw DiskFullException.For(path, reason);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask SetLengthAsync(long length)
    {
        try
        {
            RandomAccess.SetLength(handle, length);
        }
        catch (IOException reason) when (DiskFullException.IsReasonOf(reason))
        {
            throw DiskFullException.For(path, reason);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask SyncAsync()
    {
        NativeSync.SyncFile(handle, path);
        return ValueTask.CompletedTask;
    }

    public void BypassCache() => _bypassesCache = true;

    public void DropCache() => NativeCache.Drop(handle);

    public void Dispose() => handle.Dispose();

    public ValueTask DisposeAsync()
    {
        handle.Dispose();
        return ValueTask.CompletedTask;
    }
}
