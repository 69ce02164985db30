using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace OrleansStore.Discovery.Model;

/// <summary>The definition and the last result of a health check.</summary>
/// <param name="Id">The id, which is unique within the node.</param>
/// <param name="Kind">The source of the status.</param>
internal sealed record HealthCheck(string Id, CheckKind Kind) : RegistryItem
{
    /// <summary>The id of Consul's check of its own agents. Every session names it by default, so that needs no right.</summary>
    public const string AgentId = "serfHealth";

    public string Name { get; init; } = "";

    public string Notes { get; init; } = "";

    /// <summary>The instance that is checked; empty for a check of the node, which counts for all its instances.</summary>
    public string InstanceId { get; init; } = "";

    /// <summary>In a registration, the initial status. A check that exists with the same kind and target keeps its status, unless it is external.</summary>
    public CheckStatus Status { get; init; } = CheckStatus.Critical;

    /// <summary>Describes the last result. Longer text than <see cref="RegistryLimits.MaxOutputLength"/> is cut.</summary>
    public string Output { get; init; } = "";

    /// <summary>How long the status of a TTL check lasts.</summary>
    public TimeSpan TimeToLive { get; init; }

    /// <summary>A URL for HTTP, <c>host:port</c> for TCP, or <c>host:port[/service]</c> for gRPC. An alias has the id of an instance, or nothing.</summary>
    public string Target { get; init; } = "";

    /// <summary>The pause between probes. At least one second is used.</summary>
    public TimeSpan Interval { get; init; }

    /// <summary>How long one probe may take; zero for 10 seconds.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>The method of an HTTP check; empty for GET.</summary>
    public string Method { get; init; } = "";

    /// <summary>The request headers of an HTTP check. They may contain credentials, so no front returns them.</summary>
    public ImmutableSortedDictionary<string, ImmutableArray<string>> Headers { get; init; } = ImmutableSortedDictionary<string, ImmutableArray<string>>.Empty;

    /// <summary>The request body of an HTTP check.</summary>
    public string Body { get; init; } = "";

    /// <summary>Whether a check over TLS accepts any certificate.</summary>
    public bool SkipTlsVerification { get; init; }

    /// <summary>Whether an HTTP check treats a redirect as its result, which is critical, instead of following it.</summary>
    public bool DisableRedirects { get; init; }

    /// <summary>How many probes in a row must pass before the status changes to passing. Zero counts as one.</summary>
    public int SuccessesBeforePassing { get; init; }

    /// <summary>How many probes in a row must fail before the status changes to critical. Zero counts as one.</summary>
    public int FailuresBeforeCritical { get; init; }

    /// <summary>How long the check may be critical before its instance is deregistered; zero for no limit.</summary>
    public TimeSpan DeregisterAfter { get; init; }

    /// <summary>How many probes in a row must fail before a passing check warns; zero if it passes until it is critical.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int FailuresBeforeWarning { get; init; }

    /// <summary>Whether a TCP or gRPC check uses TLS.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool UsesTls { get; init; }

    /// <summary>The name that a probe sends in the TLS handshake, and expects in the certificate; null for the host of the target.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? TlsServerName { get; init; }

    /// <summary>The node whose status, or whose instance's status, an alias follows; null for other kinds.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? AliasNode { get; init; }

    /// <summary>Whether the store calls the target at an interval.</summary>
    [JsonIgnore]
    public bool IsProbed => Kind is CheckKind.Http or CheckKind.Tcp or CheckKind.Grpc;
}
