using OrleansStore.Client.Retries;

namespace OrleansStore.Client.Tests;

/// <summary>What a process does whose lock is taken away.</summary>
[Trait("Category", "Integration")]
public sealed class LostLockTests(StoreFixture real) : IClassFixture<StoreFixture>
{
    // Work that ends in good order because it is told to stop has not done what it was for.
    [Fact]
    public async Task Leader_WorksAgain_WhenItStoppedBecauseItsLockWasLost()
    {
        using var store = real.Connect();
        var name = $"{{{TestKeys.Unique()}}}";
        var terms = 0;
        await store.RunAsLeaderAsync(name, async (held, stop) =>
        {
            if (++terms == 1)
            {
                Assert.True(await ((ILockSource)store).ReleaseLockAsync(held.Token, timeout: null, CancellationToken.None));
                var lost = await Assert.ThrowsAsync<StoreException>(
                    async () => await held.Store.PutAsync($"{name}/state", "late", cancellationToken: CancellationToken.None));
                Assert.Equal(ErrorCode.LockLost, lost.Code);
                await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Delay(TimeSpan.FromMinutes(1), stop));
            }
        });
        Assert.Equal(2, terms);
    }

    [Theory]
    [InlineData(ErrorCode.LockLost, true)]
    [InlineData(ErrorCode.LockHeld, true)]
    [InlineData(ErrorCode.NotANumber, true)]
    [InlineData(ErrorCode.IdempotencyMismatch, true)]
    [InlineData(ErrorCode.ValueTooLarge, false)]
    public void Refusal_BindsLostCopies_WhereItIsDecidedInTheLog(ErrorCode code, bool isForAll)
    {
        var (ticket, fault) = (new WriteTicket(RequestId.ForKey("once")), new StoreException(code, "refused"));
        if (isForAll)
        {
            Assert.Same(fault, ticket.GiveUp(mayBeUnderWay: true, fault));
        }
        else
        {
            Assert.IsType<OutcomeUnknownException>(ticket.GiveUp(mayBeUnderWay: true, fault));
        }
    }
}
