using System.Runtime.CompilerServices;
using OrleansStore.Service.Pooling;

namespace OrleansStore.Service.Tests.Memory;

[Trait("Category", "Unit")]
public sealed class PoolTests
{
    [Fact]
    public void UnusedObject_IsReleased_AfterThreeFullCollections()
    {
        var returned = ReturnOne();

        for (var i = 0; i < 3; i++)
        {
            GC.WaitForPendingFinalizers();
            GC.Collect();
        }

        Assert.False(returned.IsAlive);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference ReturnOne()
    {
        var item = Pool<PoolTests>.Rent();
        Pool<PoolTests>.Return(item);
        return new(item);
    }
}
