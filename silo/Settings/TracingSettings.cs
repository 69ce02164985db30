namespace OrleansStore.Silo.Settings;

/// <summary>Where traces are exported.</summary>
/// <param name="Endpoint">The complete address of the OTLP receiver.</param>
/// <param name="UsesGrpc">Whether the protocol is gRPC instead of HTTP.</param>
internal sealed record TracingSettings(Uri Endpoint, bool UsesGrpc)
{
    /// <summary>The headers of each export, in OpenTelemetry's format; null for none. Not public, so that <c>ToString</c> leaves it out.</summary>
    internal string? Headers { get; init; }
}
