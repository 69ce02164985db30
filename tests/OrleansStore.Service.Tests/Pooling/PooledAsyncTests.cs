using System.Runtime.CompilerServices;
using OrleansStore.Service.Pooling;

namespace OrleansStore.Service.Tests.Pooling;

[Trait("Category", "Unit")]
public sealed class PooledAsyncTests
{
    private readonly AsyncLocal<int> _caller = new();

    [Fact]
    public Task ConcurrentCalls_KeepTheirOwnResultsAndContexts() => Task.WhenAll(Enumerable.Range(1, 16).Select(caller => Task.Run(async () =>
    {
        _caller.Value = caller;
        for (var i = 0; i < 200; i++)
        {
            Assert.Equal((caller, i), await EchoAsync(i, suspensions: i % 3));
        }
    })));

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Exception_ReachesTheCaller_AndNotTheNextOne(int suspensions)
    {
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => EchoAsync(-1, suspensions).AsTask());
        Assert.Equal((0, 1), await EchoAsync(1, suspensions));
    }

    [AsyncMethodBuilder(typeof(PooledAsync<>))]
    private async ValueTask<(int Caller, int Value)> EchoAsync(int value, int suspensions)
    {
        for (var i = 0; i < suspensions; i++)
        {
            await Task.Yield();
        }

        ArgumentOutOfRangeException.ThrowIfNegative(value);
        return (_caller.Value, value);
    }
}
