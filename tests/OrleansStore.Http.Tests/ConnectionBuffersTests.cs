using System.Runtime.CompilerServices;
using OrleansStore.Http.Listening;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Unit")]
public sealed class ConnectionBuffersTests
{
    private const int Small = 4096;
    private const int Large = 65_536;

    [Fact]
    public void Rent_ReturnsSmallBuffers_WhileAllLargeOnesAreLent()
    {
        using var pool = new ConnectionBuffers(maxFreeBytes: 2 * Large);
        var first = pool.Rent();
        using var second = pool.Rent();
        Assert.Equal((Large, Small), (first.Memory.Length, second.Memory.Length));

        first.Dispose();

        Assert.Same(first, pool.Rent());
    }

    [Fact]
    public void Rent_ReplacesALargeBuffer_WhenItWasNeverReturned()
    {
        using var pool = new ConnectionBuffers(maxFreeBytes: 2 * Large);
        Assert.Equal(Large, RentAndLose(pool));

        GC.Collect();
        GC.WaitForPendingFinalizers();

        Assert.Equal(Large, RentAndLose(pool));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int RentAndLose(ConnectionBuffers pool) => pool.Rent().Memory.Length;
}
