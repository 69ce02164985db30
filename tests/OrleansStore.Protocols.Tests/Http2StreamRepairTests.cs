using System.Net;
using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Consul;
using OrleansStore.Discovery;
using OrleansStore.Etcd;
using OrleansStore.Etcd.Tests.Support;
using OrleansStore.Http;
using OrleansStore.Http.Listening;

namespace OrleansStore.Protocols.Tests;

/// <summary>Kestrel's race is too rare for a test, so each request starts in the state that the race leaves.</summary>
[Trait("Category", "Integration")]
public sealed class Http2StreamRepairTests(EtcdFixture store) : IClassFixture<EtcdFixture>
{
    [Theory, InlineData(null, false), InlineData(typeof(object), true)]
    public void Start_Warns_OnlyIfTheRuntimeLacksTheFields(Type? stream, bool warns) =>
        Assert.Equal(warns, Http2StreamRepair.WarnIfUnavailable(NullLogger.Instance, stream));

    [Fact]
    public Task Rest_Answers_OnAStreamThatWasLeftScheduled() =>
        AssertAnswersAsync("/health/ready", app => app.MapOrleansStore(store.Store, new HttpFacadeOptions(), TimeProvider.System));

    [Fact]
    public Task Etcd_Answers_OnAStreamThatWasLeftScheduled() => AssertAnswersAsync("/version", EtcdServer.MapEtcd);

    [Fact]
    public async Task Consul_Answers_OnAStreamThatWasLeftScheduled()
    {
        await using var registry = new ServiceRegistry(store.Store, new RegistryOptions(), TimeProvider.System, NullLoggerFactory.Instance);
        await AssertAnswersAsync("/v1/catalog/datacenters", app => app.MapConsul(store.Store, registry, new HttpFacadeOptions(), TimeProvider.System));
    }

    private static Task LeaveScheduledAsync(HttpContext http, RequestDelegate next)
    {
        var output = http.Features.GetType().GetProperty("Output")!.GetValue(http.Features)!;
        output.GetType().GetField("_isScheduled", BindingFlags.Instance | BindingFlags.NonPublic)!.SetValue(output, true);
        return next(http);
    }

    private async Task AssertAnswersAsync(string path, Action<WebApplication> map)
    {
        var front = await store.Datacenters[0].ServeAsync(
            server => server.Listen(IPAddress.Loopback, 0, endpoint => endpoint.Protocols = HttpProtocols.Http2),
            app =>
            {
                app.Use(LeaveScheduledAsync);
                map(app);
            },
            services => services.AddEtcd(store.Store, EtcdFixture.OptionsFor("etcd"), TimeProvider.System));
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Timeout = TimeSpan.FromSeconds(60),
        };

        using var response = await client.GetAsync(new Uri(front.Urls.First() + path));

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }
}
