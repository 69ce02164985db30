using System.Collections.Concurrent;
using System.Reflection;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Abstractions.Requests;

namespace OrleansStore.Grains.Tests.Calls;

/// <summary>A cluster client limits the bytes of its writes in flight.</summary>
[Trait("Category", "Unit")]
public sealed class WriteWindowTests
{
    private const int Fitting = 16;

    private static readonly byte[] Large = new byte[1_000_000];
    private static readonly RouterAnswer<WriteResult> Applied = new()
    {
        Result = new(WriteStatus.Applied, new Revision(3)) { Operations = [OperationOutcome.Created] },
    };

    private readonly ConcurrentQueue<TaskCompletionSource<RouterAnswer<WriteResult>>> _sent = new();
    private readonly TaskCompletionSource<RouterAnswer<FileOutcome>> _fileAnswer = new();
    private readonly GrainStore _store;
    private int _sentFiles;

    public WriteWindowTests()
    {
        var grains = Fake(typeof(IGrainFactory), (getGrain, _) => Fake(getGrain.ReturnType, (method, _) =>
        {
            if (method.ReturnType == typeof(ValueTask<RouterAnswer<FileOutcome>>))
            {
                Interlocked.Increment(ref _sentFiles);
                return new ValueTask<RouterAnswer<FileOutcome>>(_fileAnswer.Task);
            }

            if (method.ReturnType == typeof(ValueTask<RouterAnswer<Grouping>>))
            {
                return new ValueTask<RouterAnswer<Grouping>>(new RouterAnswer<Grouping> { Result = new(1) });
            }

            TaskCompletionSource<RouterAnswer<WriteResult>> answer = new();
            _sent.Enqueue(answer);
            return new ValueTask<RouterAnswer<WriteResult>>(answer.Task);
        }));
        _store = new((IGrainFactory)grains, new GrainStoreOptions { Timeout = CallOptions.MaxTimeout, AttemptTimeout = CallOptions.MaxTimeout });
    }

    [Fact]
    public async Task LargeWrites_OfAllKeyspaces_WaitForEarlierOnes_AndSmallOnesDoNot()
    {
        var writes = Enumerable.Range(0, 50).Select(number => _store.InKeyspace($"space{number % 2}").PutAsync("a", Large).AsTask()).ToList();
        Assert.Equal(Fitting, _sent.Count);

        writes.Add(_store.PutTextAsync("a", "small").AsTask());
        Assert.Equal(Fitting + 1, _sent.Count);

        await AnswerAsync(writes);
    }

    [Theory]
    [InlineData(1 << 20)]
    [InlineData(3 << 20)]
    public async Task WritesOfFiles_ShareTheWindow_WithOneBatchEach(int length)
    {
        var bytes = new byte[length];
        var files = Enumerable.Range(0, 2 * Fitting).Select(_ => _store.Files.WriteAsync("a", bytes).AsTask()).ToList();
        var put = _store.PutAsync("a", Large).AsTask();
        Assert.Equal((Fitting, 0), (_sentFiles, _sent.Count));

        _fileAnswer.SetResult(new() { Refusal = ErrorCode.Forbidden, Detail = "No." });

        await AnswerAsync([put]);
        await Assert.ThrowsAsync<StoreException>(() => Task.WhenAll(files));
        Assert.Equal(2 * Fitting, _sentFiles);
    }

    [Fact]
    public async Task WaitingWrite_IsNeverSent_AfterItsTimeoutOrCancellation_AndLeavesItsRoom()
    {
        using var cancellation = new CancellationTokenSource();
        var writes = Fill();
        var cancelled = _store.PutAsync("a", Large, cancellationToken: cancellation.Token).AsTask();

        var late = await Assert.ThrowsAsync<StoreException>(async () =>
            await _store.CommitAsync(Transaction.Of(Operation.Put(StoreKey.FromText("a"), Large)), new() { Timeout = TimeSpan.FromMilliseconds(20) }));
        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Equal((ErrorCode.Throttled, true, Fitting), (late.Code, late.IsTransient, _sent.Count));
        await AnswerAsync(writes);
        writes = Fill();
        Assert.Equal(Fitting, _sent.Count);
        await AnswerAsync(writes);

        List<Task<WriteOutcome>> Fill() => [.. Enumerable.Range(0, Fitting).Select(_ => _store.PutAsync("a", Large).AsTask())];
    }

    internal static ScriptedProxy Fake(Type type, Func<MethodInfo, object?[], object> answer)
    {
        var fake = (ScriptedProxy)DispatchProxy.Create(type, typeof(ScriptedProxy));
        fake.Answer = answer;
        return fake;
    }

    private async Task AnswerAsync(List<Task<WriteOutcome>> writes)
    {
        var all = Task.WhenAll(writes);
        while (!all.IsCompleted)
        {
            Assert.InRange(_sent.Count, 0, Fitting + 1);
            if (_sent.TryDequeue(out var answer))
            {
                answer.SetResult(Applied);
            }

            await Task.Yield();
        }

        Assert.All(await all, static outcome => Assert.IsType<WriteOutcome.Applied>(outcome));
    }

    public class ScriptedProxy : DispatchProxy
    {
        public Func<MethodInfo, object?[], object>? Answer { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Answer!(targetMethod!, args!);
    }
}
