using System.Collections.Immutable;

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

    /// <summary>In a registration, the initial status. A TTL, HTTP or TCP check that exists with the same kind and target keeps its status.</summary>
    public CheckStatus Status { get; init; } = CheckStatus.Critical;

    /// <summary>Describes the last result. Longer text than <see cref="RegistryLimits.MaxOutputLength"/> is cut.</summary>
    public string Output { get; init; } = "";

    /// <summary>How long the status of a TTL check lasts.</summary>
    public TimeSpan TimeToLive { get; init; }

    /// <summary>The URL of an HTTP check, or <c>host:port</c> of a TCP check.</summary>
    public string Target { get; init; } = "";

    /// <summary>The pause between the probes of an HTTP or TCP check. At least one second is used.</summary>
    public TimeSpan Interval { get; init; }

    /// <summary>How long one probe may take; zero for 10 seconds.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>The method of an HTTP check; empty for GET.</summary>
    public string Method { get; init; } = "";

    /// <summary>The request headers of an HTTP check. They may contain credentials, so no front returns them.</summary>
    public ImmutableSortedDictionary<string, ImmutableArray<string>> Headers { get; init; } = ImmutableSortedDictionary<string, ImmutableArray<string>>.Empty;

    /// <summary>The request body of an HTTP check.</summary>
    public string Body { get; init; } = "";

    /// <summary>Whether an HTTPS check accepts any certificate.</summary>
    public bool SkipTlsVerification { get; init; }

    /// <summary>Whether an HTTP check treats a redirect as its result, which is critical, instead of following it.</summary>
    public bool DisableRedirects { get; init; }

    /// <summary>How many probes in a row must pass before the status changes to passing. Zero counts as one.</summary>
    public int SuccessesBeforePassing { get; init; }

    /// <summary>How many probes in a row must fail before the status changes to critical. Zero counts as one.</summary>
    public int FailuresBeforeCritical { get; init; }

    /// <summary>How long the check may be critical before its instance is deregistered; zero for no limit.</summary>
    public TimeSpan DeregisterAfter { get; init; }
}
