using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Space;

namespace OrleansStore.Storage.Snapshots;

/// <summary>A snapshot or table that is being written. Its writes spend a reservation, and closing it returns the rest.</summary>
internal sealed class StagedFile(IFile file, SpaceAccount.Reservation space) : IFile
{
    public string Path => file.Path;

    public ValueTask<long> GetLengthAsync() => file.GetLengthAsync();

    public ValueTask<int> ReadAsync(long offset, Memory<byte> buffer) => file.ReadAsync(offset, buffer);

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> data) =>
        space.SpendAsync((file as EncryptedFile)?.GrowthBy(data.Length) ?? data.Length, account => account.WriteAsync(file, offset, data));

    /// <summary>Writes the last frame of an encrypted file. A full disk must fail only this file, so that is not left to the sync.</summary>
    public ValueTask FlushAsync() => file is EncryptedFile encrypted ? space.SpendAsync(encrypted.TailBytes, _ => encrypted.FlushAsync()) : default;

    public ValueTask SetLengthAsync(long length) => file.SetLengthAsync(length);

    public ValueTask SyncAsync() => file.SyncAsync();

    public void BypassCache() => file.BypassCache();

    public ValueTask DisposeAsync()
    {
        space.Dispose();
        return file.DisposeAsync();
    }
}
