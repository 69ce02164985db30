using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Encryption;

[Trait("Category", "Property"), Trait("Category", "Quick")]
public sealed class EncryptedFileTests
{
    private const string Path = "data/file";
    private const int Frame = EncryptedFile.FrameContentBytes;

    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    [InlineData(3UL)]
    public async Task File_AgreesWithAnArray_WhenItIsWrittenCutAndReopened(ulong seed)
    {
        var (random, disk) = (new Prng(seed), new MemoryDisk(seed));
        var files = new EncryptedFileSystem(disk, await KeyringTests.OpenAsync(disk, TimeProvider.System));
        var file = await files.OpenAsync(Path, FileOpenMode.Create);
        byte[] model = [];
        for (var step = 0; step < 60; step++)
        {
            switch (random.Next(4))
            {
                case 0:
                    model = model[..Math.Min(model.Length, NearBoundary(random, frames: 4))];
                    await file.SetLengthAsync(model.Length);
                    break;
                case 1:
                    await file.SyncAsync();
                    await file.DisposeAsync();
                    Assert.Equal(model.Length == 0 ? 0 : ((EncryptedFile)file).StoredBytes, disk.Content(Path).Length);
                    file = await files.OpenAsync(Path, FileOpenMode.ReadWrite);
                    break;
                default:
                    var data = random.NextBytes(NearBoundary(random, frames: 2));
                    await file.WriteAsync(model.Length, data);
                    model = [.. model, .. data];
                    break;
            }

            var (offset, buffer) = (random.Next(model.Length + 1), new byte[NearBoundary(random, frames: 3)]);
            var read = await file.ReadAsync(offset, buffer);
            Assert.Equal(model.Length, await file.GetLengthAsync());
            Assert.True(buffer.AsSpan(0, read).SequenceEqual(model.AsSpan(offset, Math.Min(buffer.Length, model.Length - offset))), $"step {step}");
        }
    }

    [Fact]
    public async Task Write_CanBeRepeated_WhenItFailedInALaterFrame()
    {
        var disk = new MemoryDisk(seed: 1);
        var files = new EncryptedFileSystem(disk, await KeyringTests.OpenAsync(disk, TimeProvider.System));
        var content = new Prng(1).NextBytes(3 * Frame);
        await using var file = await files.OpenAsync(Path, FileOpenMode.Create);
        await file.WriteAsync(0, content.AsMemory(0, 100));
        var failAt = disk.OperationCount + 2;
        disk.Fails = operation => operation.Number == failAt;

        await Assert.ThrowsAnyAsync<IOException>(async () => await file.WriteAsync(100, content.AsMemory(100)));
        await file.WriteAsync(100, content.AsMemory(100));

        var read = new byte[content.Length];
        Assert.Equal(content.Length, await file.ReadAsync(0, read));
        Assert.Equal(content, read);
    }

    private static int NearBoundary(Prng random, int frames) =>
        random.Chance(50) ? random.Next(frames * Frame) : Math.Max(0, (random.Next(frames) * Frame) + random.Next(3) - 1);
}
