using OrleansStore.Service.Availability;
using OrleansStore.Service.Tests.Routing;

namespace OrleansStore.Service.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class InvalidPayloadTests
{
    private readonly VirtualTime _time = new();

    [Fact]
    public void Readiness_Warns_ForTenMinutesAfterAPayloadWasDropped() => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        Assert.False(Warns());

        lone.Receive([1, 2, 3]);

        Assert.True(Warns());
        await Task.Delay(TimeSpan.FromMinutes(10), _time);
        Assert.False(Warns());

        bool Warns() => lone.Silo.Readiness.Reasons.Any(static reason => reason is { Code: ReadinessCodes.PayloadsDropped, IsBlocking: false });
    });
}
