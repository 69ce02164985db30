using System.Buffers;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansStore.Cli.Endpoints;
using OrleansStore.Cli.Rendering;
using OrleansStore.Client;
using OrleansStore.Client.Retries;

namespace OrleansStore.Cli.Sessions;

/// <summary>The context of one command: the connection to the store, and the destinations of results and messages.</summary>
/// <param name="host">Streams and environment.</param>
/// <param name="endpoints">Addresses of datacenters, the nearest first.</param>
/// <param name="format">The output format.</param>
/// <param name="timeout">How long a request may take.</param>
/// <param name="namespaceName">The namespace; null for all keys.</param>
internal sealed class CliSession(CliHost host, IReadOnlyList<Uri> endpoints, OutputFormat format, TimeSpan timeout, string? namespaceName) : IDisposable
{
    private readonly ArrayBufferWriter<byte> _json = new();
    private HttpStore? _connection;
    private IStore? _store;

    public CliHost Host => host;

    public IReadOnlyList<Uri> Endpoints => endpoints;

    /// <summary>
    /// The value of <c>--endpoints</c>, for commands that a message suggests. Null if the option is not given, so that they need none either.
    /// </summary>
    public string? TypedEndpoints { get; init; }

    /// <summary>The keyspace; null for the default one.</summary>
    public string? Keyspace { get; init; }

    /// <summary>The token, certificates and headers of all requests.</summary>
    public ConnectionSecurity Security { get; init; } = ConnectionSecurity.None;

    public bool IsJson => format == OutputFormat.Json;

    public TimeSpan Timeout => timeout;

    /// <summary>The timeout of one batch of an import, which should outlast an overload.</summary>
    public TimeSpan BulkTimeout { get; init; } = CallOptions.MaxTimeout;

    /// <summary>The timeout for one page of a scan. It is longer by default, because the first scan after the store starts wakes every bucket.</summary>
    public required TimeSpan PageTimeout { get; init; }

    /// <summary>The namespace; null for all keys.</summary>
    public StoreNamespace? Namespace { get; } = namespaceName is null ? null : new StoreNamespace(namespaceName);

    /// <summary>The buffered writer for text results. Flush it before writing to the underlying stream, to keep the output in order.</summary>
    public TextWriter Output { get; } = new StreamWriter(host.Output, bufferSize: 16 * 1024, leaveOpen: true);

    /// <summary>The store, limited to the selected keyspace and namespace. Connects on first use.</summary>
    /// <exception cref="ArgumentException">The client rejects the endpoints.</exception>
    public IStore Store => _store ??= StoreIn(Keyspace);

    /// <summary>The store as a whole, whatever the keyspace and namespace. Connects when it is first used.</summary>
    /// <exception cref="ArgumentException">The client rejects the endpoints.</exception>
    public HttpStore Connection => _connection ??= Connect(endpoints);

    /// <summary>Creates a client that uses the given endpoints, and optionally those that the store announces. The caller disposes of it.</summary>
    public HttpStore Connect(IEnumerable<Uri> addresses, bool learnsEndpoints = false) =>
        new(Security.Apply(new StoreClientOptions { Endpoints = [.. addresses], LearnsEndpoints = learnsEndpoints, Timeout = timeout }), host.Time);

    /// <summary>Makes <see cref="Connection"/> send its requests through a handler, which it then owns. Call it before the first use.</summary>
    public void ConnectThrough(HttpMessageHandler handler) => _connection = new(
        new StoreClientOptions { Endpoints = [.. endpoints], LearnsEndpoints = false, Timeout = timeout },
        handler, LockedRandom.Create(), host.Time, NullLogger<HttpStore>.Instance);

    /// <summary>Writes a result in the selected format: as one line of JSON, or as the given lines of text.</summary>
    /// <returns><see cref="ExitCode.Ok"/>, for a command that ends with this result.</returns>
    public ExitCode WriteResult<T>(T result, JsonTypeInfo<T> type, params IEnumerable<string> lines)
    {
        if (IsJson)
        {
            WriteJsonLine(json => JsonSerializer.Serialize(json, result, type));
        }
        else
        {
            WriteLines(lines);
        }

        return ExitCode.Ok;
    }

    /// <summary>Writes lines of text to standard output.</summary>
    public void WriteLines(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            Output.WriteLine(line);
        }
    }

    /// <summary>Writes one JSON object and the end of its line.</summary>
    public void WriteJson(Action<Utf8JsonWriter> writeMembers) => WriteJsonLine(json =>
    {
        json.WriteStartObject();
        writeMembers(json);
        json.WriteEndObject();
    });

    /// <summary>Writes one JSON value and the end of its line.</summary>
    public void WriteJsonLine(Action<Utf8JsonWriter> write)
    {
        _json.ResetWrittenCount();
        using (var json = new Utf8JsonWriter(_json))
        {
            write(json);
        }

        _json.Write("\n"u8);
        Output.Flush();
        host.Output.Write(_json.WrittenSpan);
    }

    /// <summary>Writes a one-line message to standard error.</summary>
    public void Notify(string message) => host.Error.WriteLine(TerminalText.Plain(message));

    /// <summary>Creates the id of a write whose user gave none, so that the tool can report it if the outcome is unknown.</summary>
    public string CreateIdempotencyKey() => GeneratedKey.Create(host.Time, BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16)));

    /// <summary>Flushes all results to standard output.</summary>
    /// <exception cref="IOException">Standard output cannot be written.</exception>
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
    private IStore Protect(IStore store) => host.Variable(GlobalOptions.LockVariable) is not { Length: > 0 } text ? store
        : LockToken.TryParseList(text, out var tokens) ? tokens.Aggregate(store, static (inner, token) => inner.ProtectedBy(token))
        : throw new UsageException(
            $"{GlobalOptions.LockVariable} must contain 1 to {StoreLimits.MaxLocksPerWrite} lock tokens, separated by commas.");
}
