using Microsoft.Extensions.Time.Testing;
using OrleansStore.Archive.Targets;

namespace OrleansStore.Storage.Tests.Backups;

[Trait("Category", "Unit")]
public sealed class FolderThreadsTests
{
    [Fact]
    public async Task HungOperation_Fails_AndSoDoFurtherOnes_UntilTheVolumeAnswers()
    {
        var (time, volume) = (new FakeTimeProvider(), new TaskCompletionSource<int>());
        var threads = new FolderThreads(AppContext.BaseDirectory, time);
        var hung = threads.RunAsync(volume.Task.GetAwaiter().GetResult, default);

        time.Advance(FolderThreads.StallTimeout);

        await Assert.ThrowsAsync<IOException>(() => hung);
        await Assert.ThrowsAsync<IOException>(() => threads.RunAsync(() => 1, default));
        volume.SetResult(0);
        await Until.TrueAsync("the operation has ended", () => !threads.IsStalled);
        Assert.Equal(1, await threads.RunAsync(() => 1, default));
    }
}
