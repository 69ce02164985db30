using System.Net;
using System.Net.Sockets;
using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Http;

/// <summary>A server reads a request without a body, and dies before it answers. It may have performed the request.</summary>
[Trait("Category", "Integration")]
public sealed class DyingServerTests
{
    [Theory]
    [InlineData("DELETE")]
    [InlineData("POST")]
    public async Task Change_HasAnUnknownOutcome_AlthoughTheNextConnectionIsRefused(string method)
    {
        using var listener = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        listener.Start();

        // The pause before a second attempt exceeds the timeout, so the call ends at once.
        using var store = Scripted.Connect(
            [new Uri($"http://{listener.LocalEndpoint}")], static options => options.InitialBackoff = options.MaxBackoff = TimeSpan.FromMinutes(1));
        Task change = method == "DELETE" ? store.Files.DeleteAsync("a").AsTask() : store.Files.MoveAsync("a", "b").AsTask();
        using (var connection = await listener.AcceptTcpClientAsync())
        {
            listener.Stop();
            using var reader = new StreamReader(connection.GetStream());
            Assert.StartsWith(method, await reader.ReadLineAsync(), StringComparison.Ordinal);
            while (await reader.ReadLineAsync() is { Length: > 0 })
            {
                // Unread headers would turn the orderly end of the connection into a reset.
            }
        }

        Assert.Equal(ErrorCode.OutcomeUnknown, (await Assert.ThrowsAsync<StoreException>(() => change)).Code);
    }
}
