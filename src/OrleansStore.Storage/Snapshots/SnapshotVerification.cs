using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Snapshots;

/// <summary>Checks that stored bytes are the expected snapshot.</summary>
internal static class SnapshotVerification
{
    /// <summary>Verifies every byte.</summary>
    /// <exception cref="CorruptionException">The file is damaged or holds a different snapshot.</exception>
    public static async ValueTask VerifyAsync(IFile file, StoreId storeId, SnapshotDescriptor expected, ScrubPace? pace = null)
    {
        var length = await file.GetLengthAsync();
        var scanner = new SnapshotScanner(file, storeId, length);
        var header = await scanner.ReadHeaderAsync();
        Require(file, header, length, expected);
        while (await scanner.ReadBlockAsync() is { IsEmpty: false } block)
        {
            await (pace?.Invoke(block.Length) ?? default);
        }
    }

    /// <summary>Returns the length of the verified prefix of a staged file: the header and the complete blocks of the announced snapshot.</summary>
    public static async ValueTask<long> SoundPrefixAsync(IFile file, StoreId storeId, SnapshotDescriptor snapshot)
    {
        var scanner = new SnapshotScanner(file, storeId, await file.GetLengthAsync());
        var position = 0L;
        try
        {
            Require(file, await scanner.ReadHeaderAsync(), snapshot.SizeBytes, snapshot);
            do
            {
                position = scanner.Position;
            }
            while (!(await scanner.ReadBlockAsync()).IsEmpty);

            return Math.Min(scanner.Position, snapshot.SizeBytes);
        }
        catch (Exception exception) when (exception is CorruptionException or StoreException { IsTransient: false })
        {
            return position;
        }
    }

    private static void Require(IFile file, SnapshotHeader header, long length, SnapshotDescriptor expected)
    {
        var actual = header.Describe(length);
        if (actual != expected)
        {
            throw new CorruptionException(file.Path, 0, $"{expected}", $"{actual}");
        }
    }
}
