using System.Collections.Immutable;
using System.Net;
using OrleansStore.Consul.Calls;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Consul.Services;

/// <summary>Reads the definitions of services and checks in request bodies. The registry checks their limits.</summary>
internal static class Definitions
{
    // Consul raises a shorter time to this, and clients that send a few seconds count on it.
    private static readonly TimeSpan MinDeregisterAfter = TimeSpan.FromMinutes(1);

    /// <param name="fields">The definition.</param>
    /// <param name="nameMember">The member with the name of the service, which differs between the agent and the catalog.</param>
    public static ServiceInstance ReadInstance(JsonFields fields, string nameMember)
    {
        fields.Refuse("Kind", "Connect", "Proxy", "SocketPath", "Ports");
        if (fields.Object("Connect").Contains("SidecarService"))
        {
            throw ConsulException.Unsupported("the sidecars of Connect");
        }

        var name = fields.Text(nameMember) ?? throw ConsulException.BadRequest("Missing service name");
        var weights = fields.Object("Weights");
        return new ServiceInstance(fields.Text("ID") ?? name, name)
        {
            Address = fields.Text("Address") ?? "",
            Port = ReadPort(fields),
            Tags = fields.Texts("Tags"),
            Metadata = fields.TextMap("Meta"),
            TaggedAddresses = fields.ObjectMap("TaggedAddresses").ToImmutableSortedDictionary(
                static pair => pair.Key, static pair => new TaggedAddress(pair.Value.Text("Address") ?? "", ReadPort(pair.Value)), StringComparer.Ordinal),
            PassingWeight = weights.IsEmpty ? 1 : (int)weights.Number("Passing", RegistryLimits.MaxWeight),
            WarningWeight = weights.IsEmpty ? 1 : (int)weights.Number("Warning", RegistryLimits.MaxWeight),
            EnableTagOverride = fields.Flag("EnableTagOverride"),
        };
    }

    /// <summary>Returns the members <c>Check</c> and <c>Checks</c> of a registration, without the empty ones that typed clients send.</summary>
    public static List<JsonFields> ListChecks(JsonFields body) =>
        [.. body.Objects("Checks").Prepend(body.Object("Check")).Where(static check => !check.IsEmpty)];

    /// <summary>Reads a check that the store runs.</summary>
    /// <param name="fields">The definition.</param>
    /// <param name="id">The id of the check.</param>
    /// <param name="caller">The caller's node. Its address replaces a loopback target, because the caller means its own machine.</param>
    public static HealthCheck ReadAgentCheck(JsonFields fields, string id, RegistryNode caller)
    {
        fields.Refuse("Args", "Script", "ScriptArgs", "DockerContainerID", "H2PING", "UDP", "OSService");
        var (timeToLive, interval) = (fields.Duration("TTL") ?? default, fields.Duration("Interval") ?? default);
        var (kind, target) = (ListTargets(fields, IPAddress.Parse(caller.Address)), timeToLive > TimeSpan.Zero, interval > TimeSpan.Zero) switch
        {
            ([], true, false) => (CheckKind.Ttl, ""),
            ([{ Kind: CheckKind.Alias } alias], false, false) => alias,
            ([{ Kind: not CheckKind.Alias } probe], false, true) => probe,
            _ => throw ConsulException.BadRequest("Invalid check: it needs either a TTL, or an alias, or an Interval with one of HTTP, TCP and GRPC."),
        };
        var deregisterAfter = fields.Duration("DeregisterCriticalServiceAfter") ?? default;
        return ReadCheck(fields, id, kind) with
        {
            TimeToLive = timeToLive,
            Target = target,
            Interval = interval,
            Timeout = fields.Duration("Timeout") ?? default,
            Method = fields.Text("Method") ?? "",
            Headers = fields.ListMap("Header"),
            Body = fields.Text("Body") ?? "",
            SkipTlsVerification = fields.Flag("TLSSkipVerify"),
            TlsServerName = fields.Text("TLSServerName"),
            UsesTls = (kind == CheckKind.Grpc && fields.Flag("GRPCUseTLS")) || (kind == CheckKind.Tcp && fields.Flag("TCPUseTLS")),
            AliasNode = kind == CheckKind.Alias ? fields.Text("AliasNode") ?? caller.Name : null,
            DisableRedirects = fields.Flag("DisableRedirects"),
            SuccessesBeforePassing = (int)fields.Number("SuccessBeforePassing", int.MaxValue),
            FailuresBeforeWarning = (int)fields.Number("FailuresBeforeWarning", int.MaxValue),
            FailuresBeforeCritical = (int)fields.Number("FailuresBeforeCritical", int.MaxValue),
            DeregisterAfter = deregisterAfter > TimeSpan.Zero && deregisterAfter < MinDeregisterAfter ? MinDeregisterAfter : deregisterAfter,
        };
    }

    /// <summary>Reads a check of the catalog. As in Consul, nothing runs it.</summary>
    public static HealthCheck ReadCatalogCheck(JsonFields fields) =>
        ReadCheck(fields, fields.Text("CheckID") ?? fields.Text("Name") ?? throw ConsulException.BadRequest("Missing check name"), CheckKind.External) with
        {
            Output = fields.Text("Output") ?? "",
        };

    public static CheckStatus ParseStatus(string? text) => text switch
    {
        "passing" => CheckStatus.Passing,
        "warning" => CheckStatus.Warning,
        "critical" => CheckStatus.Critical,
        _ => throw ConsulException.BadRequest("Invalid check status. It must be passing, warning or critical."),
    };

    private static (CheckKind Kind, string Target)[] ListTargets(JsonFields fields, IPAddress caller)
    {
        (CheckKind Kind, string? Target)[] targets =
        [
            (CheckKind.Http, fields.Text("HTTP") is { } url ? ReplaceLoopback(url, caller) : null),
            (CheckKind.Tcp, fields.Text("TCP") is { } endpoint ? ReplaceLoopbackOfEndpoint(endpoint, caller) : null),
            (CheckKind.Grpc, fields.Text("GRPC")?.Split('/', 2) is [var server, .. var service]
                ? string.Join('/', service.Prepend(ReplaceLoopbackOfEndpoint(server, caller)))
                : null),
            (CheckKind.Alias, fields.Text("AliasService") ?? (fields.Text("AliasNode") is null ? null : "")),
        ];
        return [.. targets.Where(static each => each.Target is not null).Select(static each => (each.Kind, each.Target!))];
    }

    /// <summary>Replaces the host of a URL by the caller's address if it is a loopback host and the caller is on another machine.</summary>
    private static string ReplaceLoopback(string url, IPAddress caller)
    {
        if (IPAddress.IsLoopback(caller) || !Uri.TryCreate(url, UriKind.Absolute, out var uri) || !(uri.IsLoopback || uri.Host is "0.0.0.0" or "[::]"))
        {
            return url;
        }

        var replaced = new UriBuilder(uri) { Host = caller.ToString() }.Uri;
        return uri.Scheme == "tcp" ? $"tcp://{replaced.Authority}" : replaced.AbsoluteUri;
    }

    // An endpoint without a host is on the local machine.
    private static string ReplaceLoopbackOfEndpoint(string endpoint, IPAddress caller) =>
        ReplaceLoopback($"tcp://{(endpoint.StartsWith(':') ? "localhost" : "")}{endpoint}", caller)["tcp://".Length..];

    private static HealthCheck ReadCheck(JsonFields fields, string id, CheckKind kind) => new(id, kind)
    {
        Name = fields.Text("Name") ?? "",
        Notes = fields.Text("Notes") ?? "",
        InstanceId = fields.Text("ServiceID") ?? "",
        Status = ParseStatus(fields.Text("Status") ?? "critical"),
    };

    private static int ReadPort(JsonFields fields) => (int)fields.Number("Port", IPEndPoint.MaxPort);
}
