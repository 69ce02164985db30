using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Listening;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests;

/// <summary>The limits of the web server that <c>AddOrleansStoreHttp</c> starts in the user's process.</summary>
[Trait("Category", "Integration")]
public sealed class HostedLimitsTests(StoreFixture store) : IClassFixture<StoreFixture>
{
    private const int Mebibyte = 1 << 20;

    [Theory]
    [InlineData(12 * (64 << 10), int.MaxValue, 12, true)]
    [InlineData(1024 * Mebibyte, 16, ConnectionLimit.AlwaysServed, false)]
    public async Task Connection_IsRefused_WithoutMemoryOrDescriptors(long memoryBytes, int descriptors, int fitting, bool hasReserve)
    {
        var address = new IPEndPoint(IPAddress.Loopback, FreePorts.Take(1));
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(store.Store)
            .AddOrleansStoreHttp(http => (http.Listen, http.Memory, http.Descriptors) = (address, new(memoryBytes), new(descriptors)));
        using var host = builder.Build();
        await host.StartAsync();
        List<RawClient> uploads = [];
        while (uploads.Count < fitting)
        {
            uploads.Add(await RawClient.ConnectAsync(address.Port));
            var head = $"PUT /v1/kv/{fitting}-{uploads.Count} HTTP/1.1\nOrleansStore-Timeout: 60000\nExpect: 100-continue\nContent-Length: 1";
            Assert.Equal(100, (await uploads[^1].ExchangeAsync(head)).Status);
        }

        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        if (hasReserve)
        {
            Assert.Equal(HttpStatusCode.ServiceUnavailable, (await client.GetAsync($"http://{address}/v1/kv/a")).StatusCode);
            Assert.Equal(HttpStatusCode.OK, (await client.GetAsync($"http://{address}/health/live")).StatusCode);
        }
        else
        {
            // The process has far more files open than this limit, so no descriptor is left even for the reserve.
            await Assert.ThrowsAnyAsync<Exception>(() => client.GetAsync($"http://{address}/health/live"));
        }

        foreach (var upload in uploads)
        {
            await upload.SendAsync("x");
            Assert.Equal(201, (await upload.ReadAsync()).Status);
            upload.Dispose();
        }

        await host.StopAsync();
    }

    [Fact]
    public void DefaultBudgets_Shrink_WithLittleMemory()
    {
        var options = new HttpFacadeOptions().FitTo(new MemoryPlan(240 * Mebibyte));

        Assert.Equal((30 * Mebibyte, 40 * Mebibyte, 3840), (options.MaxBufferedBodyBytes, options.MaxBufferedAnswerBytes, options.MaxOpenRequests));
    }

    [Fact]
    public void ChosenBudgets_AreKept()
    {
        var chosen = new HttpFacadeOptions { MaxBufferedBodyBytes = 100 * Mebibyte, MaxBufferedAnswerBytes = Mebibyte, MaxValueBytes = Mebibyte };

        var options = chosen.FitTo(new MemoryPlan(240 * Mebibyte));

        Assert.Equal((100 * Mebibyte, Mebibyte), (options.MaxBufferedBodyBytes, options.MaxBufferedAnswerBytes));
    }

    [Fact]
    public void LargestBody_StillFits_WithLittleMemory() =>
        Assert.Empty(new HttpFacadeOptions { MaxJsonBodyBytes = 64 * Mebibyte }.FitTo(new MemoryPlan(240 * Mebibyte)).FindErrors());
}
