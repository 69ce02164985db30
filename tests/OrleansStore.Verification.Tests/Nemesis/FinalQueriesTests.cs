using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Tests.Nemesis;

/// <summary>What a store says that is wrong, and what it does not say, are two things.</summary>
public sealed class FinalQueriesTests
{
    private readonly FinalQueries _questions = new();

    [Fact]
    public async Task WhatIsWrong_IsAViolation_AlsoBesideWhatHadNoAnswer()
    {
        await _questions.QueryAsync("locks end", [1, 2, 3], number => number switch
        {
            1 => Task.FromResult<string?>("the lock 1 does not end."),
            2 => throw new StoreException(ErrorCode.DiskFull, "No room.", isTransient: true),
            _ => Task.FromResult<string?>(null),
        });

        Assert.Equal(["the lock 1 does not end."], _questions.Violations);
        Assert.Equal(["At the end, 1 queries to check that locks end had no answer: DiskFull, No room."], _questions.Unanswered);
    }

    [Fact]
    public async Task StoreThatSaysNothing_IsNotAskedForLong()
    {
        var asked = 0;

        await _questions.QueryAsync("leases end", Enumerable.Range(0, 1000), async _ =>
        {
            Interlocked.Increment(ref asked);
            await Task.Yield();
            throw new StoreException(ErrorCode.Unavailable, "Gone.", isTransient: true);
        });

        Assert.InRange(asked, FinalQueries.MaxInARow, FinalQueries.MaxInARow + FinalQueries.AtATime);
        Assert.Empty(_questions.Violations);
        Assert.Equal(["At the end, 1000 queries to check that leases end had no answer: Unavailable, Gone."], _questions.Unanswered);
    }
}
