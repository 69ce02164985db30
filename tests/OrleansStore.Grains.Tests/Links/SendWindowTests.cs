using OrleansStore.Grains.Links;

namespace OrleansStore.Grains.Tests.Links;

[Trait("Category", "Unit")]
public sealed class SendWindowTests
{
    private const double RoundTripSeconds = 0.3;

    [Fact]
    public void Window_ReachesItsLimit_OnALongAndFastLine()
    {
        var (mostInFlight, _, seconds) = Send(batches: 1024, bytesPerSecond: 1e9);

        Assert.Equal(SendWindow.MaxSize, mostInFlight);
        Assert.InRange(seconds / RoundTripSeconds, 4, 10);
    }

    [Theory]
    [InlineData(500e3)]
    [InlineData(5e6)]
    public void SlowLine_IsUsedFully_WithoutALongQueue(double bytesPerSecond)
    {
        var (_, slowest, seconds) = Send(batches: 4096, bytesPerSecond);

        Assert.InRange(slowest, RoundTripSeconds, 2);
        Assert.InRange(4096.0 * GatewayStream.MaxBatchBytes / seconds / bytesPerSecond, 0.8, 1);
    }

    /// <summary>Sends full batches over a model of a line with an unbounded queue.</summary>
    private static (int MostInFlight, double SlowestSeconds, double Seconds) Send(int batches, double bytesPerSecond)
    {
        var (window, inFlight) = (new SendWindow(SendWindow.MinSize), new Queue<(double Sent, double Acknowledged)>());
        var (now, lineFreeAt, most, slowest) = (0.0, 0.0, 0, 0.0);
        while (batches > 0 || inFlight.Count > 0)
        {
            for (; batches > 0 && window.WaitAsync(CancellationToken.None).IsCompleted; batches--)
            {
                window.Take();
                lineFreeAt = Math.Max(now, lineFreeAt) + (GatewayStream.MaxBatchBytes / bytesPerSecond);
                inFlight.Enqueue((now, lineFreeAt + RoundTripSeconds));
            }

            most = Math.Max(most, inFlight.Count);
            (var sent, now) = inFlight.Dequeue();
            slowest = Math.Max(slowest, now - sent);
            window.Release(TimeSpan.FromSeconds(now - sent));
        }

        return (most, slowest, now);
    }
}
