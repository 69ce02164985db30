using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Client.Http;

namespace OrleansStore.Client.Tests.Http;

[Trait("Category", "Integration")]
public sealed class ConnectTimeoutTests
{
    [Fact]
    public async Task Timeout_UsesTheClockOfTheClient()
    {
        await using var server = ScriptedServer.Answering(ScriptedReply.Value("v"));
        using var client = new HttpClient(new HandlerFactory(new StoreClientOptions(), new ExpiringTime()).Create(maxConnections: 1));

        var failure = await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(server.Address));

        Assert.Equal(SocketError.TimedOut, Assert.IsType<SocketException>(failure.InnerException).SocketErrorCode);
    }

    /// <summary>Every timer expires as soon as it is created.</summary>
    private sealed class ExpiringTime : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }
}
