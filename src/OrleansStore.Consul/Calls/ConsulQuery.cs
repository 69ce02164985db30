using System.Globalization;
using Microsoft.AspNetCore.Http;

namespace OrleansStore.Consul.Calls;

/// <summary>The parameters of a request. Like Consul, it ignores those that it does not know.</summary>
/// <remarks>Every member throws <see cref="ConsulException"/> if its parameter is malformed.</remarks>
internal sealed class ConsulQuery(HttpRequest request)
{
    private const string BearerPrefix = "Bearer ";

    /// <summary>The parameters that make a write conditional.</summary>
    public static readonly string[] Guards = ["cas", "acquire", "release"];

    private static readonly string[] Conditions = ["If-Match", "If-None-Match", "If-Unmodified-Since"];
    private static readonly TimeSpan DefaultWait = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(10);

    // Consul knows these, and ignoring one would return other data than the caller asked for.
    private static readonly string[] Unsupported = ["peer", "sameness-group", "hash"];

    /// <summary>The token of the request, by Consul's order of precedence; null if it has none.</summary>
    public string? Token => Text("token") is { } parameter ? parameter
        : request.Headers["X-Consul-Token"] is [{ Length: > 0 } header, ..] ? header
        : request.Headers.Authorization is [{ } bearer] && bearer.StartsWith(BearerPrefix, StringComparison.OrdinalIgnoreCase)
            ? bearer[BearerPrefix.Length..].Trim()
            : null;

    /// <summary>The index after which a blocking query wants a change; <see cref="Revision.None"/> if the query does not block.</summary>
    public Revision Index => new(Text("index") is null ? 0 : Number("index")!.Value);

    /// <summary>How long a blocking query waits.</summary>
    public TimeSpan Wait => Text("wait") is not { } text ? DefaultWait : GoDuration.Parse(text) switch
    {
        null => throw ConsulException.BadRequest("Invalid wait time. It needs a unit, as in 30s."),
        { Ticks: 0 } => DefaultWait,
        { } wait => wait < MaxWait ? wait : MaxWait,
    };

    /// <summary>The default mode and <c>cached</c> may be stale in Consul. Here they are linearizable, and so is a bound on staleness.</summary>
    public ReadConsistency Consistency => !Has("stale") ? ReadConsistency.Linearizable
        : Has("consistent") ? throw ConsulException.BadRequest("Cannot specify ?stale with ?consistent, conflicting semantics.")
        : Has("max_stale") ? ReadConsistency.Linearizable
        : ReadConsistency.Eventual;

    /// <summary>Whether a parameter is present, whatever its value.</summary>
    public bool Has(string name) => request.Query.ContainsKey(name);

    /// <summary>Returns the first value; null if it is absent or empty.</summary>
    public string? Text(string name) => request.Query[name] is [{ Length: > 0 } text, ..] ? text : null;

    public string[] Texts(string name) => [.. request.Query[name].OfType<string>()];

    public ulong? Number(string name) => !Has(name) ? null
        : ulong.TryParse(Text(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw ConsulException.BadRequest($"Invalid {name}. It must be a whole number from 0 to {ulong.MaxValue}.");

    /// <summary>Reads a parameter that is true if it has no value.</summary>
    public bool Flag(string name) =>
        Has(name) && (ParseFlag(Text(name) ?? "true") ?? throw ConsulException.BadRequest($"Invalid value for ?{name}. It must be true or false."));

    /// <summary>Reads a Boolean as Go does; null if the text is none.</summary>
    public static bool? ParseFlag(string text) => text switch
    {
        "1" or "t" or "T" or "true" or "True" or "TRUE" => true,
        "0" or "f" or "F" or "false" or "False" or "FALSE" => false,
        _ => null,
    };

    /// <summary>Checks the parameters that all calls share.</summary>
    public void Validate()
    {
        if (Array.Find(Unsupported, name => Text(name) is not null) is { } unsupported)
        {
            throw ConsulException.Unsupported($"the parameter {unsupported}");
        }

        RequireDefaultTenant(Text("ns"), Text("partition"), request.Headers["X-Consul-Namespace"], request.Headers["X-Consul-Partition"]);
        _ = (Index, Wait, Consistency);
    }

    /// <summary>Refuses a write with a condition that its handler would ignore.</summary>
    public void RefuseOtherGuards(string[] obeyed)
    {
        if (!HttpMethods.IsGet(request.Method)
            && (Array.Find(Guards, name => Has(name) && !obeyed.Contains(name)) ?? Array.Find(Conditions, request.Headers.ContainsKey)) is { } ignored)
        {
            throw ConsulException.Unsupported($"the condition {ignored} in this call");
        }
    }

    /// <summary>Refuses the names of namespaces, partitions and peers. Ignoring them would mix the data of different tenants.</summary>
    public static void RequireDefaultTenant(params string?[] names)
    {
        if (Array.Exists(names, static name => name is not (null or "" or "default")))
        {
            throw ConsulException.Unsupported("namespaces, partitions or peers");
        }
    }
}
