using OrleansStore.Files.Contents;

namespace OrleansStore.Grains.Files;

/// <summary>The bytes of a file from an offset to its end. It owns the file, and closes it even if the enumeration never began.</summary>
internal sealed class OpenedPieces(OpenedFile file, long offset) : IAsyncEnumerator<ReadOnlyMemory<byte>>
{
    private readonly IAsyncEnumerator<ReadOnlyMemory<byte>> _pieces =
        file.ReadAsync(offset, file.Info.Size - offset, CancellationToken.None).GetAsyncEnumerator();

    public ReadOnlyMemory<byte> Current => _pieces.Current;

    public ValueTask<bool> MoveNextAsync() => _pieces.MoveNextAsync();

    public ValueTask DisposeAsync()
    {
        file.Dispose();
        return _pieces.DisposeAsync();
    }
}
