using System.Net;
using System.Text;
using OrleansStore.Discovery;
using OrleansStore.Discovery.Model;
using OrleansStore.Http;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;

namespace OrleansStore.Consul.Calls;

/// <summary>One authenticated request, and its way to the store.</summary>
/// <param name="exchange">The request, with its caller.</param>
/// <param name="front">The front that answers.</param>
/// <param name="operation">The name of the operation, for the audit log.</param>
/// <param name="encodedArgument">The end of the path, such as a key, as it was sent.</param>
internal sealed class ConsulCall(Exchange exchange, FrontContext front, string operation, string encodedArgument)
{
    /// <summary>Consul's limit for a value, which also suffices for every body but that of a transaction.</summary>
    public const int MaxValueBytes = 512 * 1024;

    public Exchange Exchange => exchange;

    public FrontContext Front => front;

    public string Operation => operation;

    public ServiceRegistry Registry => front.Registry;

    public ConsulQuery Query { get; } = new(exchange.Http.Request);

    public CancellationToken Aborted => exchange.Http.RequestAborted;

    /// <summary>The caller, and a whole timeout.</summary>
    public RequestContext Context => exchange.Context with { UsesFrontRecords = true };

    /// <summary>The address of the caller, which stands in for that of a local agent.</summary>
    public IPAddress CallerAddress => exchange.Http.Connection.RemoteIpAddress switch
    {
        { IsIPv4MappedToIPv6: true } mapped => mapped.MapToIPv4(),
        var address => address ?? IPAddress.Loopback,
    };

    /// <summary>The node of the caller. No agent runs on the caller's machine, so its address identifies the node.</summary>
    public RegistryNode Node => field ??= new($"ip-{CallerAddress}".Replace('.', '-').Replace(':', '-'), CallerAddress.ToString()) { IsImplicit = true };

    /// <summary>Decodes the end of the path, which may be empty.</summary>
    public byte[] ReadArgumentBytes()
    {
        ProblemException.ThrowIfAny(KeyText.TryReadBytes(encodedArgument, "key or name", StoreLimits.MaxKeyBytes, out var bytes));
        return bytes;
    }

    /// <summary>Decodes the end of the path, which is required.</summary>
    /// <param name="name">The name of the argument, for the error message.</param>
    public string ReadArgument(string name) =>
        ReadArgumentBytes() is { Length: > 0 } bytes ? Encoding.UTF8.GetString(bytes) : throw ConsulException.BadRequest($"Missing {name}");

    public async ValueTask<byte[]> ReadBodyAsync(int maxBytes = MaxValueBytes)
    {
        var (bytes, problem) = await BodyReader.ReadAsync(exchange, maxBytes);
        ProblemException.ThrowIfAny(problem);
        return bytes;
    }

    public async ValueTask<JsonFields> ReadFieldsAsync() => JsonFields.Parse(await ReadBodyAsync());

    /// <summary>Takes the request's admission slot, which it holds until it waits or answers, and returns the context for a call to the store.</summary>
    public RequestContext Enter(bool isWrite)
    {
        _ = exchange.Enter(isWrite);
        return Context;
    }

    /// <summary>Opens the keyspace, and creates it if this is its first use.</summary>
    public ValueTask<IStoreService> OpenAsync() => front.Keyspace.OpenAsync(operation, Context, Aborted);

    /// <summary>Executes a request in the keyspace.</summary>
    public async ValueTask<T> ExecuteAsync<T>(StoreRequest<T> request, bool isWrite)
    {
        _ = Enter(isWrite: false);
        return await (await OpenAsync()).ExecuteAsync(request, Enter(isWrite), Aborted);
    }

    /// <summary>Refuses the name of a datacenter that the store does not have. Null names none.</summary>
    /// <returns>The name as the store spells it.</returns>
    public string? RequireDatacenter(string? name) => name is null ? null
        : Registry.Datacenters.FirstOrDefault(each => each.Equals(name, StringComparison.OrdinalIgnoreCase))
            ?? throw ConsulException.Failed("No path to datacenter");
}
