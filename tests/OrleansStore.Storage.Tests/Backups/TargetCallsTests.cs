using Microsoft.Extensions.Time.Testing;
using OrleansStore.Archive.Folders;
using OrleansStore.Archive.Targets;
using OrleansStore.Storage.Testing;
using static OrleansStore.Storage.Tests.Backups.ModelStore;

namespace OrleansStore.Storage.Tests.Backups;

[Trait("Category", "Unit")]
public sealed class TargetCallsTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly MemoryBackupTarget _objects = new();
    private readonly RemoteBackupTarget _target;
    private readonly TargetCalls _calls;

    public TargetCallsTests()
    {
        _target = new RemoteBackupTarget(_objects);
        _calls = new TargetCalls(_target, _time, TimeSpan.FromMinutes(1));
    }

    private StoreFolder Folder => new(_calls, Id, keys: null);

    [Fact]
    public async Task SlowCall_IsNotRepeated_WhileItMakesProgress()
    {
        var (done, attempts) = (new TaskCompletionSource<int>(), new List<(Action Progress, CancellationToken Token)>());
        var call = _calls.RunAsync("read", sentBytes: 0, (progress, token) => Begin((progress, token)), default);
        for (var second = 0; second < 600; second++)
        {
            attempts[0].Progress();
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        done.SetResult(1);

        Assert.Equal((1, false), (await call, Assert.Single(attempts).Token.IsCancellationRequested));

        Task<int> Begin((Action, CancellationToken) attempt)
        {
            attempts.Add(attempt);
            return done.Task;
        }
    }

    [Fact]
    public async Task RepeatedWrite_KeepsItsBuffer_BecauseTheFirstAttemptMayStillReadIt()
    {
        _target.Fault = (_, _) => _target.Requests == 1 ? TargetFault.Hang : TargetFault.None;

        Assert.False(await FinishAsync(Folder.WriteAsync("a", new byte[1], default)));
        Assert.True(await Folder.WriteAsync("a", new byte[1], default));
        Assert.Contains("no progress for 3 s", _calls.Report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task List_RepeatsOnlyThePageThatFailed()
    {
        Enumerable.Range(0, 2500).ToList().ForEach(i => _objects.Objects[$"{Id}/chunks/{i}"] = []);
        _target.Fault = (_, _) => _target.Requests == 2 ? TargetFault.BrokenAnswer : TargetFault.None;

        Assert.Equal((2500, 4), (await FinishAsync(Folder.ListAsync("chunks", default).CountAsync().AsTask()), _target.Requests));
    }

    [Fact]
    public async Task DeadTarget_FailsOneCallAfterTheRetryTime_AndTheNextAtOnce()
    {
        _target.Fault = static (_, _) => TargetFault.Failure;
        var began = _time.GetTimestamp();

        var failure = await Assert.ThrowsAsync<StoreException>(() => FinishAsync(Folder.ReadTextAsync("a", default)));

        Assert.Equal((ErrorCode.Unavailable, true), (failure.Code, _time.GetElapsedTime(began) >= TimeSpan.FromMinutes(1)));
        Assert.True(Folder.DeleteAsync("a", default).IsFaulted);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task RefusedObject_IsUnreadable_UnlessAllAreRefused(bool refusesAll)
    {
        _target.Fault = (_, name) => refusesAll || name.EndsWith("/a", StringComparison.Ordinal) ? TargetFault.Refusal : TargetFault.None;

        var failure = await Assert.ThrowsAsync<StoreException>(() => Folder.ReadTextAsync("a", default));

        Assert.Equal((ErrorCode.Unavailable, !refusesAll), (failure.Code, failure.InnerException is UnreadableObjectException));
    }

    [Fact]
    public async Task HungFileOperation_KeepsNeitherItsCallerNorOthersWaiting()
    {
        var (threads, volume) = (new FolderThreads(AppContext.BaseDirectory), new TaskCompletionSource<int>());
        var attempts = 0;

        var call = _calls.RunAsync(
            "read", sentBytes: 0, (_, token) => threads.RunAsync<int>(attempts++ == 0 ? volume.Task.GetAwaiter().GetResult : () => 1, token), default);

        Assert.Equal(1, await FinishAsync(call, keepsTicking: () => attempts < 2));
        volume.SetResult(0);
    }

    private async Task<T> FinishAsync<T>(Task<T> call, Func<bool>? keepsTicking = null)
    {
        while (!call.IsCompleted && keepsTicking?.Invoke() != false)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        return await call;
    }
}
