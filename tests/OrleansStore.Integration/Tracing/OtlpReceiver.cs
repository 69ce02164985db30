using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace OrleansStore.Integration.Tracing;

/// <summary>Receives traces by OTLP on loopback, over HTTP or gRPC.</summary>
internal sealed class OtlpReceiver : IAsyncDisposable
{
    private const int GrpcPrefixBytes = 5;

    private readonly WebApplication _application;
    private readonly bool _usesGrpc;

    public OtlpReceiver(bool usesGrpc)
    {
        _usesGrpc = usesGrpc;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server =>
            server.Listen(IPAddress.Loopback, Address.Port, endpoint => endpoint.Protocols = usesGrpc ? HttpProtocols.Http2 : HttpProtocols.Http1));
        _application = builder.Build();
        _application.Run(ReceiveAsync);
    }

    public Uri Address { get; } = new($"http://127.0.0.1:{FreePorts.Take()}");

    /// <summary>The messages as they arrived, with the header <c>x-tenant</c>.</summary>
    public ConcurrentQueue<(byte[] Body, string? Tenant)> Exports { get; } = new();

    public List<ExportedSpan> Spans => [.. Exports.SelectMany(export => ExportedSpan.Parse(export.Body))];

    public Task StartAsync() => _application.StartAsync();

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private async Task ReceiveAsync(HttpContext http)
    {
        if (http.Request.Path != (_usesGrpc ? "/opentelemetry.proto.collector.trace.v1.TraceService/Export" : "/v1/traces"))
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        Exports.Enqueue((body.ToArray()[(_usesGrpc ? GrpcPrefixBytes : 0)..], http.Request.Headers["x-tenant"]));
        http.Response.ContentType = http.Request.ContentType;
        if (_usesGrpc)
        {
            await http.Response.Body.WriteAsync(new byte[GrpcPrefixBytes]);
            http.Response.AppendTrailer("grpc-status", "0");
        }
    }
}
