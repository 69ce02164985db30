using System.Diagnostics;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;

namespace OrleansStore.Silo.Tracing;

/// <summary>Logs when exports begin to fail and when they work again. The SDK itself drops spans silently.</summary>
internal sealed partial class LoggingOtlpExporter(OtlpExporterOptions options, ILogger logger) : OtlpTraceExporter(options)
{
    // A query may contain a credential.
    private readonly string _endpoint = options.Endpoint.GetLeftPart(UriPartial.Path);
    private readonly string _protocol = options.Protocol == OtlpExportProtocol.Grpc ? "grpc" : "http/protobuf";
    private ExportResult _last = ExportResult.Success;

    public override ExportResult Export(in Batch<Activity> activityBatch)
    {
        var result = base.Export(activityBatch);
        if (result != _last && result == ExportResult.Success)
        {
            LogRecovered(logger, _endpoint);
        }
        else if (result != _last)
        {
            LogFailing(logger, _endpoint, _protocol);
        }

        return _last = result;
    }

    [LoggerMessage(10, LogLevel.Warning, "Traces cannot be sent to {Endpoint} by {Protocol}, and are dropped. Check the receiver, its port and its protocol")]
    private static partial void LogFailing(ILogger logger, string endpoint, string protocol);

    [LoggerMessage(11, LogLevel.Information, "Traces are sent to {Endpoint} again")]
    private static partial void LogRecovered(ILogger logger, string endpoint);
}
