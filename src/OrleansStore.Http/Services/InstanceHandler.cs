using System.Collections.Immutable;
using OrleansStore.Contract;
using OrleansStore.Discovery.Model;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Services;

/// <summary>Changes one instance of a service. Repeating a request is harmless, so it needs no id.</summary>
internal static class InstanceHandler
{
    private const int MaxBodyBytes = 128 * 1024;

    private static readonly TimeSpan DefaultInterval = TimeSpan.FromSeconds(10);

    public static async Task RegisterAsync(Exchange exchange)
    {
        var body = StrictBody.Read<InstanceBody>(await exchange.ReadBodyAsync(MaxBodyBytes));
        var target = ServiceTarget.Read(exchange);
        target.RequireShortId();
        var instance = new ServiceInstance(target.Id, target.Service)
        {
            Address = body.Address ?? AddressOfCaller(exchange),
            Port = body.Port > 0 ? body.Port : throw new MalformedJsonException("The port must be from 1 to 65535.", "/port"),
            Tags = [.. body.Tags ?? []],
            Metadata = (body.Metadata ?? ImmutableDictionary<string, string>.Empty).ToImmutableSortedDictionary(),
            PassingWeight = body.Weight ?? 1,
        };
        var node = new RegistryNode(target.OwnNode, instance.Address) { Datacenter = body.Datacenter ?? "", IsImplicit = true };
        var registration = new Registration(node) { Instance = instance, Checks = ChecksOf(body, target), ReplaceChecks = true, OverwriteTtlStatus = true };
        await ServiceTarget.RegistryOf(exchange).RegisterAsync(registration, exchange.Enter(isWrite: true), exchange.Http.RequestAborted);
        await Reply.NoContentAsync(exchange);
    }

    public static async Task DeregisterAsync(Exchange exchange)
    {
        var (target, node) = await FindAsync(exchange);
        var registry = ServiceTarget.RegistryOf(exchange);
        await AnswerAsync(exchange, await registry.DeregisterInstanceAsync(node.Name, target.Id, exchange.Enter(isWrite: true), exchange.Http.RequestAborted));
    }

    public static async Task HeartbeatAsync(Exchange exchange)
    {
        var body = StrictBody.Read<HeartbeatBody>(await exchange.ReadBodyAsync(MaxBodyBytes));
        var target = ServiceTarget.Read(exchange);
        var status = body.Status switch
        {
            null or InstanceEntry.Passing => CheckStatus.Passing,
            InstanceEntry.Warning => CheckStatus.Warning,
            InstanceEntry.Critical => CheckStatus.Critical,
            _ => throw new MalformedJsonException("The status must be passing, warning or critical.", "/status"),
        };
        var isRenewed = await ServiceTarget.RegistryOf(exchange)
            .UpdateCheckAsync(target.OwnNode, target.TtlCheck, status, body.Output ?? "", exchange.Enter(isWrite: true), exchange.Http.RequestAborted);
        await (isRenewed
            ? Reply.NoContentAsync(exchange)
            : Reply.ProblemAsync(exchange, new Problem(ProblemTypes.NotFound, "The service has no such instance with a ttl. Register the instance again.")));
    }

    public static async Task SetMaintenanceAsync(Exchange exchange)
    {
        ProblemException.ThrowIfAny(RequestHeaders.RefuseEncodings(exchange));
        var content = await BodyReader.ReadAsync(exchange, MaxBodyBytes);
        ProblemException.ThrowIfAny(content.Problem);
        var body = StrictBody.Read<MaintenanceBody>(content.Bytes);
        var (target, node) = await FindAsync(exchange);
        var registry = ServiceTarget.RegistryOf(exchange);
        await AnswerAsync(
            exchange,
            await registry.SetMaintenanceAsync(node, target.Id, body.Enable, body.Reason ?? "", exchange.Enter(isWrite: true), exchange.Http.RequestAborted));
    }

    /// <summary>Finds the node of an instance. The lookup also ensures that the id belongs to the service in the path.</summary>
    private static async Task<(ServiceTarget Target, RegistryNode Node)> FindAsync(Exchange exchange)
    {
        var target = ServiceTarget.Read(exchange);
        var node = exchange.ReadQuery("node").NonEmpty(0) is { } text ? KeyText.Decode(text, "node") : target.OwnNode;
        var (entries, _) = await ServiceTarget.RegistryOf(exchange)
            .GetServiceAsync(target.Service, query: default, exchange.Enter(isWrite: false), exchange.Http.RequestAborted);
        var nodes = entries.Where(entry => entry.Instance.Id == target.Id).Select(static entry => entry.Node).ToList();
        var hint = nodes is [var other, ..] ? $" Name its node, such as '{other.Name}'." : "";
        return (target, nodes.Find(each => each.Name.Equals(node, StringComparison.OrdinalIgnoreCase))
            ?? throw new ProblemException(new Problem(ProblemTypes.NotFound, $"The service '{target.Service}' has no such instance.{hint}")));
    }

    private static Task AnswerAsync(Exchange exchange, bool isFound) =>
        isFound ? Reply.NoContentAsync(exchange) : Reply.ProblemAsync(exchange, new Problem(ProblemTypes.NotFound, "The service has no such instance."));

    private static string AddressOfCaller(Exchange exchange) => exchange.Http.Connection.RemoteIpAddress is { } address
        ? (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString()
        : throw new MalformedJsonException("The member 'address' is missing, and the connection has no IP address.");

    private static ImmutableArray<HealthCheck> ChecksOf(InstanceBody body, ServiceTarget target)
    {
        if (body is { Http: null, Tcp: null } && (body.Interval ?? body.Timeout) is not null)
        {
            throw new MalformedJsonException("interval and timeout need an http or tcp check.");
        }

        if (body is { Http: null, Tcp: null, Ttl: null, DeregisterAfter: not null })
        {
            throw new MalformedJsonException("deregisterAfter needs a ttl, http or tcp check.", "/deregisterAfter");
        }

        var interval = body.Interval ?? DefaultInterval;
        HealthCheck?[] checks =
        [
            body.Ttl is { } ttl ? new(target.TtlCheck, CheckKind.Ttl) { Name = "Heartbeat", TimeToLive = ttl, Status = CheckStatus.Passing } : null,
            Probe("http", CheckKind.Http, body.Http),
            Probe("tcp", CheckKind.Tcp, body.Tcp),
        ];
        return [.. checks.OfType<HealthCheck>().Select(check => check with { InstanceId = target.Id, DeregisterAfter = body.DeregisterAfter ?? default })];

        HealthCheck? Probe(string name, CheckKind kind, string? address) => address is null
            ? null
            : new($"{name}:{target.Id}", kind) { Name = name, Target = address, Interval = interval, Timeout = body.Timeout ?? default };
    }
}
