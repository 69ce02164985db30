using System.Collections;

namespace OrleansStore.Silo.Settings;

/// <summary>Reads <c>--otlp-endpoint</c>, and the variables of OpenTelemetry that turn tracing on or off. Its SDK reads the others.</summary>
internal static class TracingBinder
{
    private const string TracesPath = "/v1/traces";

    /// <summary>Returns null if tracing is off. Invalid settings are added to the errors.</summary>
    public static TracingSettings? Bind(RawSettings raw, IDictionary variables)
    {
        var flag = raw.Find(SettingDefinitions.OtlpEndpoint);
        var complete = flag is null ? Find("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT") : null;
        var isDisabled = string.Equals(Find("OTEL_SDK_DISABLED")?.Text, "true", StringComparison.OrdinalIgnoreCase)
            || Find("OTEL_TRACES_EXPORTER")?.Text.Split(',', StringSplitOptions.TrimEntries).Contains("otlp", StringComparer.OrdinalIgnoreCase) == false;
        if (isDisabled || (flag ?? complete ?? Find("OTEL_EXPORTER_OTLP_ENDPOINT")) is not { } address)
        {
            return null;
        }

        var protocol = Find("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL") ?? Find("OTEL_EXPORTER_OTLP_PROTOCOL");
        if (protocol is { Text: not ("grpc" or "http/protobuf") })
        {
            raw.Errors.Add($"{protocol} is not valid: it must be http/protobuf or grpc.");
        }

        var headers = Find("OTEL_EXPORTER_OTLP_TRACES_HEADERS") ?? Find("OTEL_EXPORTER_OTLP_HEADERS");
        if (headers is { } given && given.Text.Split(',').Any(static pair => pair.IndexOf('=', StringComparison.Ordinal) < 1))
        {
            // Do not print the value, because it usually contains a credential.
            raw.Errors.Add($"{given.Source} is not valid: it must be NAME=VALUE pairs, separated by commas.");
        }

        if (!Uri.TryCreate(address.Text, UriKind.Absolute, out var endpoint) || endpoint is not { Scheme: "http" or "https", UserInfo: "" })
        {
            // Do not print the value, because it may contain a password.
            raw.Errors.Add($"{address.Source} is not valid: it must be an http or https address without a user name, such as http://127.0.0.1:4318.");
            return null;
        }

        var (usesGrpc, path) = (protocol?.Text == "grpc", endpoint.AbsolutePath.TrimEnd('/'));
        var needsPath = !usesGrpc && complete is null && !path.EndsWith(TracesPath, StringComparison.Ordinal);
        return new TracingSettings(needsPath ? new UriBuilder(endpoint) { Path = path + TracesPath }.Uri : endpoint, usesGrpc) { Headers = headers?.Text };

        // OpenTelemetry treats an empty variable as unset.
        SettingValue? Find(string name) => variables[name] is string { Length: > 0 } text ? new SettingValue(text, name) : null;
    }
}
