using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Log;

/// <summary>Reads a file sequentially through a buffer, so that scanning small batches does not need a system call for each.</summary>
internal sealed class SegmentReader(IFile file, long length, ScrubPace? pace = null)
{
    private const int WindowBytes = 1 << 20;

    private byte[] _window = new byte[(int)Math.Min(WindowBytes, Math.Max(length, 1))];
    private long _start;
    private int _count;

    public IFile File => file;

    /// <summary>The file's length when the scan began.</summary>
    public long Length => length;

    /// <summary>Returns the bytes at an offset, or fewer at the end of the file. The result is valid until the next call.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(long offset, int count)
    {
        count = (int)Math.Clamp(length - offset, 0, count);
        if (offset < _start || offset + count > _start + _count)
        {
            await FillAsync(offset, count);
        }

        count = (int)Math.Min(count, _start + _count - offset);
        return _window.AsMemory((int)(offset - _start), count);
    }

    private async ValueTask FillAsync(long offset, int count)
    {
        if (_window.Length < count)
        {
            _window = new byte[count];
        }

        _start = offset;
        _count = 0;
        _count = await file.ReadAsync(offset, _window);
        await (pace?.Invoke(_count) ?? default);
    }
}
