using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Http.Targets;
using OrleansStore.Http.Tests.Support;
using OrleansStore.Http.Tracing;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Http.Tests;

[Trait("Category", "Unit")]
public sealed class TracingTests
{
    [Fact]
    public void Request_AllocatesNothingForTracing_WhileItIsOff()
    {
        var http = new DefaultHttpContext();
        http.Request.Headers.TraceParent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
        var facade = new FacadeContext(new MemoryStore(), new(), TimeProvider.System, NullLogger.Instance);
        var metadata = new EndpointMetadataCollection(new Route("/v1/kv/{**key}"), new Microsoft.AspNetCore.Routing.EndpointNameMetadata("getKey"));
        var exchange = new Exchange(http, RequestTarget.Parse("/v1/kv/a"), new Endpoint(null, metadata, "get"), facade);

        Assert.Equal(0, Enumerable.Range(0, 3).Min(_ => Measure()));

        http.Request.Headers[HeaderNames.Explain] = "1";
        Assert.NotEqual(0, Measure());

        long Measure()
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            ExchangeTracing.Begin(exchange);
            HttpSpans.End(exchange.Trace, http);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void ServerTiming_ListsParentsFirst_AndKeepsTextOutOfItsSyntax()
    {
        var root = new TimedHop("server", TimeSpan.Zero, "dc1");
        root.Add("forward", TimeSpan.FromMilliseconds(1), "\"a\",b;\r\né").End(TimeSpan.FromMicroseconds(2500), "Lost");

        Assert.Equal(
            "server;dur=4;start=0;depth=0;desc=\"dc1\", forward;dur=2.5;start=1;depth=1;desc=\"?a??b????: Lost\"",
            ServerTiming.Format(root, TimeSpan.FromMilliseconds(4)));
    }

    [Fact]
    public void ServerTiming_IsTruncated_BeforeAProxyWouldRefuseIt()
    {
        var root = new TimedHop("server", TimeSpan.Zero, "dc1");
        for (var i = 0; i < TraceSpan.MaxSpans; i++)
        {
            root.Add("forward", TimeSpan.Zero, $"bucket {i} in dc2");
        }

        var header = ServerTiming.Format(root, TimeSpan.FromSeconds(1));

        Assert.InRange(header.Length, ServerTiming.MaxLength - 100, ServerTiming.MaxLength);
        Assert.EndsWith("in dc2\", truncated", header, StringComparison.Ordinal);
    }
}
