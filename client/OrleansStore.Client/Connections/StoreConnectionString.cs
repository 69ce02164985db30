using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace OrleansStore.Client.Connections;

/// <summary>A connection string: <c>Endpoints=https://dc1:5101,https://dc2:5101;Token=…</c>, or only the addresses.</summary>
/// <remarks>Messages never quote a value or an unknown name, because a misplaced token could be part of either.</remarks>
internal sealed class StoreConnectionString
{
    /// <summary>The name in the section <c>ConnectionStrings</c> that is used unless the application chooses another.</summary>
    public const string DefaultName = "orleansstore";

    private const int MaxLength = 32 * 1024;

    private static readonly string[] Names = ["Endpoints", "Keyspace", "Token", "TokenFile", "CA", "Timeout", "AllowInsecureHttp"];

    private readonly DbConnectionStringBuilder _settings = [];

    /// <exception cref="ArgumentException">The text is malformed, has an unknown setting, or has no endpoints.</exception>
    public StoreConnectionString(string text)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(text);
        if (text.Length > MaxLength)
        {
            throw Invalid($"It has {text.Length} characters; at most {MaxLength} are allowed.");
        }

        try
        {
            _settings.ConnectionString = text.TrimStart().StartsWith("http", StringComparison.OrdinalIgnoreCase) ? $"Endpoints={text}" : text;
        }
        catch (ArgumentException error)
        {
            throw Invalid($"Write it as Endpoints=http://127.0.0.1:5101;Name=value. {error.Message}");
        }

        if (_settings.Keys.Cast<string>().Any(name => !Names.Contains(name, StringComparer.OrdinalIgnoreCase)))
        {
            throw Invalid($"It has an unknown setting. The settings are {string.Join(", ", Names)}.");
        }

        Endpoints = [.. (this["Endpoints"] ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(ParseEndpoint)];
        if (Endpoints.Count == 0)
        {
            throw Invalid("It has no Endpoints.");
        }
    }

    public IReadOnlyList<Uri> Endpoints { get; }

    /// <summary>The keyspace; null for the default one.</summary>
    public string? Keyspace => this["Keyspace"];

    private string? this[string name] => _settings.TryGetValue(name, out var value) ? (string)value : null;

    /// <summary>Returns the exception for a connection string that the configuration lacks.</summary>
    public static InvalidOperationException Missing(string name) => new(
        $"The configuration has no connection string '{name}'. Set ConnectionStrings:{name}, for example with the environment variable "
        + $"ConnectionStrings__{name}=http://127.0.0.1:5101.");

    /// <summary>Copies the settings to the options of a client, and loads the authorities.</summary>
    /// <exception cref="ArgumentException">A setting or the file of authorities is invalid.</exception>
    public StoreClientOptions Apply(StoreClientOptions options)
    {
        foreach (var endpoint in Endpoints)
        {
            options.Endpoints.Add(endpoint);
        }

        options.Token = this["Token"] ?? options.Token;
        if (this["TokenFile"] is { } tokenFile)
        {
            options.TokenProvider = async cancellationToken => (await File.ReadAllTextAsync(tokenFile, cancellationToken).ConfigureAwait(false)).Trim();
            options.TokenRefreshInterval ??= TimeSpan.FromSeconds(5);
        }

        if (this["CA"] is { } authorities)
        {
            options.TrustedAuthorities.AddRange(LoadAuthorities(authorities));
        }

        if (this["AllowInsecureHttp"] is { } allows)
        {
            options.AllowInsecureHttp = bool.TryParse(allows, out var isAllowed) ? isAllowed : throw Invalid("AllowInsecureHttp must be true or false.");
        }

        options.Timeout = this["Timeout"] is { } seconds ? ParseTimeout(seconds) : options.Timeout;
        return options;
    }

    /// <summary>Returns the view of a client that the connection string selects.</summary>
    public IStore Select(IStore store) => Keyspace is { } keyspace ? store.InKeyspace(keyspace) : store;

    private static ArgumentException Invalid(string reason) => new($"The connection string of OrleansStore is invalid. {reason}");

    private static Uri ParseEndpoint(string text, int index) => Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https"
        ? address
        : throw Invalid($"Endpoint {index + 1} is not an address such as http://127.0.0.1:5101. Separate addresses with commas and settings with semicolons.");

    private static TimeSpan ParseTimeout(string text) =>
        decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds) && seconds is >= 0.001m and <= 60
            ? TimeSpan.FromSeconds((double)seconds)
            : throw Invalid("Timeout must be a number of seconds from 0.001 to 60.");

    private static X509Certificate2Collection LoadAuthorities(string path)
    {
        X509Certificate2Collection authorities = [];
        try
        {
            authorities.ImportFromPemFile(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw Invalid($"The file of CA cannot be read. {error.Message}");
        }

        // An empty collection would make the client trust the authorities of the system.
        return authorities.Count > 0 ? authorities : throw Invalid("The file of CA has no certificate in PEM format.");
    }
}
