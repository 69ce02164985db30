using System.Diagnostics;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Silo.Settings;
using OrleansStore.Silo.Tracing;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Slow")]
public sealed class TraceExportTests
{
    [Fact]
    public async Task Spans_AreSentAgain_AfterA503()
    {
        var (attempts, accepted) = (0, new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0));
        await using var receiver = builder.Build();
        receiver.Run(async http =>
        {
            using var body = new StreamReader(http.Request.Body);
            var spans = await body.ReadToEndAsync();
            http.Response.StatusCode = ++attempts > 1 && accepted.TrySetResult(spans) ? 200 : 503;
        });
        await receiver.StartAsync();
        using var export = new TraceExport(new TracingSettings(new Uri(receiver.Urls.Single()), UsesGrpc: false), NullLoggerFactory.Instance);
        using var source = new ActivitySource("OrleansStore");

        source.StartActivity("marked")!.Dispose();

        Assert.Contains("marked", await accepted.Task.WaitAsync(TimeSpan.FromMinutes(2)), StringComparison.Ordinal);
    }
}
