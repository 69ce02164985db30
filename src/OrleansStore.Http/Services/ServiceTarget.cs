using System.Text;
using OrleansStore.Discovery;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Services;

/// <summary>The service and the instance that a path under <c>/v1/services</c> names.</summary>
/// <param name="Service">The name of the service.</param>
/// <param name="Id">The id of the instance; empty if the path has none.</param>
internal readonly record struct ServiceTarget(string Service, string Id)
{
    private const int MaxIdBytes = 200;

    /// <summary>The node of an instance that is registered through this API. Each has its own, so that it can change its address.</summary>
    public string OwnNode => $"{Id}.{Service}";

    /// <summary>The id of its TTL check, which is the id that Consul would choose.</summary>
    public string TtlCheck => $"service:{Id}";

    public static ServiceTarget Read(Exchange exchange)
    {
        var segments = exchange.Target.Path.ToString().Split('/');
        return new(KeyText.Decode(segments[3], "name"), segments.Length > 4 ? KeyText.Decode(segments[4], "id") : "");
    }

    public static ServiceRegistry RegistryOf(Exchange exchange) =>
        exchange.Facade.Options.Registry ?? throw new StoreException(ErrorCode.Unavailable, "This store has no service registry.");

    /// <summary>Refuses an id that would make the name of the node too long.</summary>
    public void RequireShortId()
    {
        if (Encoding.UTF8.GetByteCount(Id) > MaxIdBytes)
        {
            throw ProblemException.BadRequest($"The id of an instance can have at most {MaxIdBytes} bytes.");
        }
    }
}
