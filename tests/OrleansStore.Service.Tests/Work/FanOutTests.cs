using OrleansStore.Service.Work;

namespace OrleansStore.Service.Tests.Work;

public sealed class FanOutTests
{
    [Fact]
    public async Task Requests_ShareThePool_AndReturnItAfterAFailure()
    {
        var fanOut = new FanOut(spareWorkers: 100);
        for (var round = 0; round < 2; round++)
        {
            var (end, started) = (new TaskCompletionSource(), new int[2]);
            var requests = Task.WhenAll(Enumerable.Range(0, 2).Select(request => fanOut.ForEachAsync(1000, _ =>
            {
                started[request]++;
                return end.Task;
            })));

            Assert.Equal([FanOut.OwnWorkers + 100, FanOut.OwnWorkers], started);
            end.SetException(new IOException());
            await Assert.ThrowsAsync<IOException>(() => requests);
        }
    }
}
