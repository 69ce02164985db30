using Microsoft.Extensions.Time.Testing;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Tests.Work;

[Trait("Category", "Property")]
public sealed class RateLimiterTests
{
    [Fact]
    public void TryTake_AgreesWithATokenBucket()
    {
        for (var seed = 1UL; seed <= 100; seed++)
        {
            var random = new SplitMix64(seed);
            var (rate, burst) = (1 + random.Next(100), 1 + random.Next(20));
            var (limiter, now, thousandths) = (RateLimiter.PerSecond(rate, burst), MonotonicTime.Zero, 1000 * burst);
            for (var step = 0; step < 300; step++)
            {
                var elapsed = random.Next(random.Next(50) == 0 ? 5000 : 20);
                (now, thousandths) = (now + TimeSpan.FromMilliseconds(elapsed), Math.Min(1000 * burst, thousandths + (elapsed * rate)));
                Assert.Equal((seed, step, thousandths >= 1000), (seed, step, limiter.TryTake(now)));
                thousandths -= thousandths >= 1000 ? 1000 : 0;
            }
        }
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(65_537, 16_384)]
    [InlineData(1L << 40, 0)]
    [InlineData(long.MaxValue, long.MaxValue)]
    public void Reserve_KeepsTheRate_WithoutRoundingErrors(long rate, long burst)
    {
        var (limiter, random, total) = (RateLimiter.PerSecond(rate, burst), new SplitMix64(1), 0L);
        for (var step = 0; step < 1000; step++)
        {
            var amount = random.Next(200_000);
            total += amount;
            var expected = Math.Ceiling(Math.Max(0, (decimal)total - burst) * TimeSpan.TicksPerSecond / rate);
            Assert.Equal(expected, limiter.Reserve(amount, new MonotonicTime(1L << 60)).Ticks);
        }
    }

    [Fact]
    public void Pause_IsShortenedByTheWork_ButSlowWorkEarnsNoCredit()
    {
        var (time, limiter) = (new FakeTimeProvider(), RateLimiter.PerSecond(1, burst: 0));
        Assert.True(WorkFor(seconds: 100).IsCompleted);

        var pause = WorkFor(seconds: 4);
        time.Advance(TimeSpan.FromSeconds(5.9));
        Assert.False(pause.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(0.2));
        Assert.True(pause.IsCompleted);

        Task WorkFor(int seconds)
        {
            var started = time.GetTimestamp();
            time.Advance(TimeSpan.FromSeconds(seconds));
            return limiter.PauseAsync(10, started, time, CancellationToken.None);
        }
    }
}
