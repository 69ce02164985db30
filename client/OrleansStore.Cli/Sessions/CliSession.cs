using System.Buffers;
using System.Text.Json;
using OrleansStore.Cli.Locks;
using OrleansStore.Cli.Rendering;
using OrleansStore.Client;

namespace OrleansStore.Cli.Sessions;

/// <summary>One run of one command: where the store is, and where results and messages go.</summary>
/// <param name="host">Streams and environment.</param>
/// <param name="endpoints">Addresses of datacenters, the nearest first.</param>
/// <param name="format">How results look.</param>
/// <param name="timeout">How long a request may take.</param>
/// <param name="namespaceName">The namespace; null for all keys.</param>
internal sealed class CliSession(CliHost host, IReadOnlyList<Uri> endpoints, OutputFormat format, TimeSpan timeout, string? namespaceName) : IDisposable
{
    private readonly ArrayBufferWriter<byte> _json = new();
    private HttpStore? _connection;
    private IStore? _store;

    public CliHost Host => host;

    public IReadOnlyList<Uri> Endpoints => endpoints;

    /// <summary>The addresses as they were typed; null where the command line has none, and the next command finds them where this one did.</summary>
    public string? TypedEndpoints { get; init; }

    /// <summary>The keyspace; null for the default one.</summary>
    public string? Keyspace { get; init; }

    /// <summary>What a proxy in front of the store asks for.</summary>
    public ProxyAccess Proxy { get; init; } = ProxyAccess.None;

    public bool IsJson => format == OutputFormat.Json;

    public TimeSpan Timeout => timeout;

    /// <summary>How long a page of a scan may take: after a start of the store it wakes every bucket.</summary>
    public required TimeSpan PageTimeout { get; init; }

    /// <summary>The namespace; null for all keys.</summary>
    public StoreNamespace? Namespace { get; } = namespaceName is null ? null : new StoreNamespace(namespaceName);

    /// <summary>Results as text; whatever is written to it stands before what goes to the stream afterwards, once flushed.</summary>
    public TextWriter Output { get; } = new StreamWriter(host.Output, bufferSize: 16 * 1024, leaveOpen: true);

    /// <summary>The store, or the keyspace and namespace of it that were asked for. Connects when it is first used.</summary>
    /// <exception cref="ArgumentException">The addresses are none that a client takes.</exception>
    public IStore Store => _store ??= StoreIn(Keyspace);

    /// <summary>The store as a whole, whatever the keyspace and namespace. Connects when it is first used.</summary>
    /// <exception cref="ArgumentException">The addresses are none that a client takes.</exception>
    public HttpStore Connection => _connection ??= new HttpStore(
        new StoreClientOptions { Endpoints = [.. endpoints], LearnsEndpoints = false, Timeout = timeout, Headers = new Dictionary<string, string>(Proxy.Headers), ConfigureHandler = Proxy.Configure }, host.Time);

    /// <summary>Writes one JSON object and the end of its line.</summary>
    public void WriteJson(Action<Utf8JsonWriter> write)
    {
        _json.ResetWrittenCount();
        using (var json = new Utf8JsonWriter(_json))
        {
            json.WriteStartObject();
            write(json);
            json.WriteEndObject();
        }

        _json.Write("\n"u8);
        Output.Flush();
        host.Output.Write(_json.WrittenSpan);
    }

    /// <summary>Tells something that is no result, on one line.</summary>
    public void Tell(string message) => host.Error.WriteLine(TerminalText.Plain(message));

    /// <summary>Hands over all results.</summary>
    /// <exception cref="IOException">Nobody takes them.</exception>
    public void Flush()
    {
        Output.Flush();
        host.Output.Flush();
    }

    public void Dispose()
    {
        Output.Dispose();
        _connection?.Dispose();
    }

    /// <summary>Like <see cref="Store"/>, but for the given keyspace; null stands for the default one.</summary>
    public IStore StoreIn(string? name)
    {
        var keyspace = name is null ? Connection : Connection.InKeyspace(name);
        return Protect(Namespace is null ? keyspace : keyspace.Namespace(Namespace.Name));
    }

    /// <summary>Returns a store whose writes need all locks of the <c>ostore lock</c> commands that this process runs under.</summary>
    /// <exception cref="UsageException">The variable with the tokens is malformed.</exception>
    private IStore Protect(IStore store) => host.Variable(ProtectedCommand.LockVariable) is not { Length: > 0 } text ? store
        : LockToken.TryParseList(text, out var tokens) ? tokens.Aggregate(store, static (inner, token) => inner.ProtectedBy(token))
        : throw new UsageException(
            $"{ProtectedCommand.LockVariable} does not hold the token of a lock, or up to {StoreLimits.MaxLocksPerWrite} tokens separated by commas.");
}
