using Microsoft.Extensions.Time.Testing;
using OrleansStore.Silo.Limits;
using OrleansStore.Storage.Files;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class DescriptorWatchTests
{
    private const int Limit = 400;
    private const int HighestOfCallers = 350;

    private readonly FakeTimeProvider _time = new();
    private long? _free = 200;
    private int _madeRoom;

    [Fact]
    public void IdleConnections_MakeRoom_WhenTheStoreHasTakenHalfOfItsOwn()
    {
        using var watch = Watch();
        Pass(DescriptorWatch.Interval);
        _free = HighestOfCallers + 1;
        Pass(DescriptorWatch.Interval);
        Assert.Equal(0, _madeRoom);
        _free = Limit - 10;
        Pass(DescriptorWatch.Interval);
        Assert.Equal(1, _madeRoom);
        _free = null;
        Pass(DescriptorWatch.Interval);
        Assert.Equal(2, _madeRoom);
        Assert.False(watch.Completion.IsCompleted);
    }

    [Fact]
    public async Task Process_HasToEnd_WhenThereIsNoDescriptorForLong()
    {
        using var watch = Watch();
        _free = null;
        Pass(DescriptorWatch.MaxWait);

        // One that was free in between begins the time anew.
        _free = Limit - 1;
        Pass(DescriptorWatch.Interval);
        _free = null;
        Pass(DescriptorWatch.MaxWait);
        Assert.False(watch.Completion.IsCompleted);
        Pass(DescriptorWatch.Interval);
        var reason = await Assert.ThrowsAsync<IOException>(() => watch.Completion);
        Assert.Contains("All 400 file descriptors have been in use", reason.Message, StringComparison.Ordinal);
    }

    [LinuxFact]
    public void Free_Descriptor_IsFound() => Assert.InRange(DescriptorLimit.FindFree()!.Value, 3, int.MaxValue);

    private DescriptorWatch Watch() => new(Limit, HighestOfCallers, () => _free, () => _madeRoom++, _time);

    // In steps, so that each check sees its own time.
    private void Pass(TimeSpan time)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += DescriptorWatch.Interval)
        {
            _time.Advance(DescriptorWatch.Interval);
        }
    }
}
