using System.Collections;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class TracingSettingsTests
{
    [Theory]
    [InlineData("", "", null)]
    [InlineData("", "OTEL_SERVICE_NAME=a OTEL_EXPORTER_OTLP_ENDPOINT=", null)]
    [InlineData("--otlp-endpoint http://localhost:4318", "", "http://localhost:4318/v1/traces")]
    [InlineData("--otlp-endpoint http://localhost:4318/v1/traces", "", "http://localhost:4318/v1/traces")]
    [InlineData("--otlp-endpoint http://localhost:1", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://localhost:2", "http://localhost:1/v1/traces")]
    [InlineData("", "OTEL_EXPORTER_OTLP_ENDPOINT=https://localhost/otlp/", "https://localhost/otlp/v1/traces")]
    [InlineData("", "OTEL_EXPORTER_OTLP_ENDPOINT=http://localhost:1 OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://localhost:2/x", "http://localhost:2/x")]
    [InlineData("", "OTEL_EXPORTER_OTLP_ENDPOINT=http://localhost:4317 OTEL_EXPORTER_OTLP_PROTOCOL=grpc", "http://localhost:4317/")]
    [InlineData("", "OTEL_EXPORTER_OTLP_ENDPOINT=http://localhost:4318 OTEL_TRACES_EXPORTER=none", null)]
    [InlineData("--otlp-endpoint http://localhost:4318", "OTEL_SDK_DISABLED=TRUE", null)]
    public void Endpoint_FollowsTheRulesOfOpenTelemetry(string flags, string variables, string? expected) =>
        Assert.Equal(expected, Reading.Settings(flags, Parse(variables)).Tracing?.Endpoint.ToString());

    [Theory]
    [InlineData("--otlp-endpoint localhost:4318", "", "--otlp-endpoint is not valid")]
    [InlineData("", "OTEL_EXPORTER_OTLP_ENDPOINT=http://user:hunter2@localhost", "OTEL_EXPORTER_OTLP_ENDPOINT is not valid")]
    [InlineData("--otlp-endpoint http://localhost", "OTEL_EXPORTER_OTLP_PROTOCOL=http/json", "it must be http/protobuf or grpc")]
    [InlineData("--otlp-endpoint http://localhost", "OTEL_EXPORTER_OTLP_HEADERS=a=b,hunter2", "OTEL_EXPORTER_OTLP_HEADERS is not valid")]
    public void InvalidSetting_IsRefused(string flags, string variables, string expected)
    {
        var complaint = Reading.Complaint(flags, Parse(variables));

        Assert.Contains(expected, complaint, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", complaint, StringComparison.Ordinal);
    }

    private static Hashtable Parse(string variables) => new(
        variables.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]));
}
