using OrleansStore.Verification.Files;

namespace OrleansStore.Verification.Tests.Files;

[Trait("Category", "Unit")]
public sealed class FileWorkloadTests
{
    private static readonly FileMix Small = new()
    {
        InlineBytes = 32,
        MediumBytes = 100,
        BlockBytes = 128,
        MaxExcessBytes = 300,
        LargeInterval = TimeSpan.FromTicks(50),
        Pause = TimeSpan.Zero,
        BreaksOff = true,
    };

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task RightStore_Passes_DespiteUnknownOutcomes(ulong seed)
    {
        var verdict = await RunAsync(FileDefect.None, seed);

        Assert.Empty(verdict.Violations);
        Assert.Equal(0, verdict.Undecided);
        Assert.InRange(verdict.Operations, 500, 2000);
    }

    [Theory]
    [InlineData(FileDefect.StaleRead, "not linearizable")]
    [InlineData(FileDefect.FlippedByte, "is wrong in a read of")]
    [InlineData(FileDefect.ShortRead, "bytes at 0 returned")]
    [InlineData(FileDefect.Unreadable, "could not be read: FileDamaged")]
    [InlineData(FileDefect.LostPut, "not linearizable")]
    [InlineData(FileDefect.IgnoredCondition, "not linearizable")]
    [InlineData(FileDefect.BrokenPutAppears, "not linearizable")]
    [InlineData(FileDefect.DoubledAppend, "not linearizable")]
    [InlineData(FileDefect.MoveKeepsSource, "not linearizable")]
    public async Task WrongStore_IsFoundOut(FileDefect defect, string expected)
    {
        var verdict = await RunAsync(defect, seed: 1);

        Assert.Contains(verdict.Violations, violation => violation.Contains(expected, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(6, true)]
    public void File_MayEndOnlyAfterItsTimeToLive_AlsoUnderAnotherPath(int readAt, bool isRight)
    {
        var content = new FileContent(null, new FileSegment(1, 10));
        FileOperation[] history =
        [
            At(0, FileOperationKind.Put, 0) with { Content = content, Size = 10, Created = true },
            new(FileOperationKind.Expire, 0, TimeSpan.FromSeconds(5)) { Content = content },
            At(2, FileOperationKind.Move, 1) with { Source = 0, Size = 10, Created = true },
            At(readAt, FileOperationKind.Read, 1) with { Outcome = FileOutcome.Missing },
        ];

        Assert.Equal(isRight, FileOrderSearch.FindViolation(history, out _) is null);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void MovedFile_MayExpire_ButNotTheOneThatWasUndeletedInItsPlace(int missing, bool isRight)
    {
        var content = new FileContent(null, new FileSegment(1, 10));
        FileOperation[] history =
        [
            At(0, FileOperationKind.Put, 0) with { Content = content, Size = 10, Created = true },
            new(FileOperationKind.Expire, 0, TimeSpan.FromSeconds(5)) { Content = content },
            At(2, FileOperationKind.Move, 1) with { Source = 0, Size = 10, Created = true },
            At(3, FileOperationKind.Undelete, 0) with { Content = content, Size = 10, Created = true },
            At(6, FileOperationKind.Read, missing) with { Outcome = FileOutcome.Missing },
        ];

        Assert.Equal(isRight, FileOrderSearch.FindViolation(history, out _) is null);
    }

    [Fact]
    public void Content_FindsEveryWrongByte_InEveryRange()
    {
        var (put, append) = (new FileSegment(1, 19), new FileSegment(2, 13));
        var content = new FileContent(new FileContent(null, put), append);
        byte[] whole = [.. put.GetBytes(0, put.Length), .. append.GetBytes(0, append.Length)];
        for (var start = 0; start < whole.Length; start++)
        {
            for (var last = start; last < whole.Length; last++)
            {
                var range = whole[start..(last + 1)];
                Assert.Null(content.FindWrongByte(start, range));
                range[^1] ^= 1;
                Assert.Equal(last, content.FindWrongByte(start, range));
            }
        }
    }

    private static FileOperation At(int second, FileOperationKind kind, int path) =>
        new(kind, path, TimeSpan.FromSeconds(second)) { End = TimeSpan.FromSeconds(second), Outcome = FileOutcome.Done };

    // All clients run on one exclusive scheduler, and the time is a counter, so a seed always gives the same history.
    private static Task<FileVerdict> RunAsync(FileDefect defect, ulong seed) => Task.Factory.StartNew(
        async () =>
        {
            var (random, ticks) = (new SplitMix64(seed), 0L);
            var store = new FakeFiles(defect, random.Fork());
            var workload = new FileWorkload("files/", Small, () => TimeSpan.FromTicks(++ticks));
            var clients = Enumerable.Range(0, 4).Select(_ => new FileClient(workload, store, random.Fork(), TimeProvider.System)).ToList();
            using var stop = new CancellationTokenSource();
            var running = Task.WhenAll(clients.Select(client => client.RunAsync(stop.Token)));
            while (store.Requests < 1000 && !running.IsCompleted)
            {
                await Task.Yield();
            }

            await stop.CancelAsync();
            await running;
            await clients[0].ReadBackAsync(TimeSpan.Zero);
            return workload.Check();
        },
        CancellationToken.None,
        TaskCreationOptions.None,
        new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler).Unwrap();
}
