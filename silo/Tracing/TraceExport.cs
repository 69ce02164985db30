using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using OrleansStore.Client.Connections;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Tracing;

/// <summary>Exports the spans of this process by OTLP. Spans wait in a bounded queue, so a slow receiver loses spans and never delays a request.</summary>
internal sealed class TraceExport : IDisposable
{
    private const string SourceName = "OrleansStore";
    private const string RetryVariable = "OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY";

    // With the timeouts of a stop, this stays below the 10 s that service managers commonly grant.
    private const int FlushMilliseconds = 1000;

    private static readonly string[] CertificateVariables = ["OTEL_EXPORTER_OTLP_CERTIFICATE", "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE"];

    private readonly TracerProvider _provider;

    /// <exception cref="ArgumentException">A variable of OpenTelemetry is invalid.</exception>
    public TraceExport(TracingSettings settings, ILoggerFactory loggers)
    {
        // The SDK has no option for the retries that the OTLP specification requires, only this variable.
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable(RetryVariable)))
        {
            Environment.SetEnvironmentVariable(RetryVariable, "in_memory");
        }

        var options = new OtlpExporterOptions
        {
            Endpoint = settings.Endpoint,
            Protocol = settings.UsesGrpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf,
            Headers = settings.Headers,
        };

        // Only the SDK's own client loads the certificates that its variables name.
        if (CertificateVariables.All(static name => string.IsNullOrEmpty(Environment.GetEnvironmentVariable(name))))
        {
            var dialer = new HostDialer(TimeProvider.System);
            options.HttpClientFactory = () => new HttpClient(new SocketsHttpHandler { ConnectCallback = dialer.OpenAsync })
            {
                Timeout = TimeSpan.FromMilliseconds(options.TimeoutMilliseconds),
            };
        }

        var exporter = new LoggingOtlpExporter(options, loggers.CreateLogger("OrleansStore.Silo"));
        var batches = options.BatchExportProcessorOptions;
        var service = ResourceBuilder.CreateEmpty().AddService("orleansstore", serviceVersion: typeof(TraceExport).Assembly.GetName().Version!.ToString(3));
        _provider = Sdk.CreateTracerProviderBuilder()
            .AddSource(SourceName)
            .SetResourceBuilder(service.AddTelemetrySdk().AddEnvironmentVariableDetector())
            .AddProcessor(new BatchActivityExportProcessor(
                exporter, batches.MaxQueueSize, batches.ScheduledDelayMilliseconds, batches.ExporterTimeoutMilliseconds, batches.MaxExportBatchSize))
            .Build();
    }

    /// <summary>Sends the remaining spans, for at most a second.</summary>
    public void Dispose()
    {
        _provider.Shutdown(FlushMilliseconds);
        _provider.Dispose();
    }
}
