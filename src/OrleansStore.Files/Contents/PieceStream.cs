namespace OrleansStore.Files.Contents;

/// <summary>
/// Presents pieces of memory as a stream that can only be read asynchronously. It owns the enumerator, and must be disposed of asynchronously.
/// </summary>
internal sealed class PieceStream(IAsyncEnumerator<ReadOnlyMemory<byte>> pieces) : Stream
{
    private ReadOnlyMemory<byte> _rest;
    private long _remaining = long.MaxValue;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Makes the stream report its end after so many more bytes. It can be continued with another call.</summary>
    public PieceStream Take(long length)
    {
        _remaining = length;
        return this;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_rest.IsEmpty && _remaining > 0 && await pieces.MoveNextAsync())
        {
            _rest = pieces.Current;
        }

        var count = (int)Math.Min(Math.Min(_rest.Length, buffer.Length), _remaining);
        _remaining -= count;
        _rest[..count].CopyTo(buffer);
        _rest = _rest[count..];
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override async ValueTask DisposeAsync()
    {
        await pieces.DisposeAsync();
        await base.DisposeAsync();
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }
}
