using System.CommandLine;
using System.Globalization;
using System.Text;
using OrleansStore.Cli.Endpoints;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Sessions;

/// <summary>The options that every command takes.</summary>
internal sealed class GlobalOptions
{
    public const string EndpointsVariable = "OSTORE_ENDPOINTS";
    public const string UserVariable = "OSTORE_USER";
    public const string KeyspaceVariable = "OSTORE_KEYSPACE";

    /// <summary>The variable with the tokens of all enclosing locks, separated by commas. Every write of <c>ostore</c> carries them.</summary>
    public const string LockVariable = "OSTORE_LOCK";

    /// <summary>The timeout for one page of a scan if <c>--timeout</c> is not given.</summary>
    public static readonly TimeSpan DefaultPageTimeout = TimeSpan.FromSeconds(15);

    private const string DefaultEndpoints = "http://127.0.0.1:5101,http://127.0.0.1:5102,http://127.0.0.1:5103";

    public Option<string?> Endpoints { get; } = new("--endpoints")
    {
        Description = $"Addresses of datacenters, the nearest first, with commas between. Else {EndpointsVariable}; else those of a store on this machine, 127.0.0.1:5101 to 5103.",
        HelpName = "URL,URL",
        Recursive = true,
    };

    public DefaultedOption<OutputFormat> Output { get; } = ChoiceOf<OutputFormat>.Option(
        "--output", "How results look: for people, or one JSON object a line.", OutputFormat.Table);

    public DefaultedOption<TimeSpan> Timeout { get; } = DurationOption.Create(
        "--timeout",
        "How long a request may take with all its retries, up to 60s. A page of a list has 15s unless this is given.",
        TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(60));

    public Option<string?> Namespace { get; } = new("--namespace", "-n")
    {
        Description = "Sees and writes only the keys of this namespace; its name stands in front of them as ~NAME/.",
        HelpName = "NAME",
        Recursive = true,
    };

    public Option<string?> Keyspace { get; } = new("--keyspace", "-k")
    {
        Description = $"Works in this keyspace. Else {KeyspaceVariable}; else default.",
        HelpName = "NAME",
        Recursive = true,
    };

    private readonly Option<string[]> _headers = new("--header")
    {
        Description = "A header for every request, as 'Name: value'; may come again. For a proxy in front of the store.",
        HelpName = "NAME: VALUE",
        Recursive = true,
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string?> _user = new("--user")
    {
        Description = $"Logs in at a proxy in front of the store. Else {UserVariable}, which other users of the machine do not see.",
        HelpName = "NAME:PASSWORD",
        Recursive = true
    };
    private readonly Option<string?> _authorities = new("--ca")
    {
        Description = "Trust servers whose certificate these authorities sign, in PEM, and no others.",
        HelpName = "PATH",
        Recursive = true
    };
    private readonly Option<string?> _certificate = new("--cert")
    {
        Description = "The client certificate in PEM, followed by its intermediate certificates. Its private key is in the same file or in --key.",
        HelpName = "PATH",
        Recursive = true,
    };

    private readonly Option<string?> _key = new("--key") { Description = "The private key of --cert, in PEM.", HelpName = "PATH", Recursive = true };

    public GlobalOptions()
    {
        Output.Recursive = true;
        Output.Aliases.Add("-o");
        Timeout.Recursive = true;
    }

    public void AddTo(Command root)
    {
        root.Options.Add(Endpoints);
        root.Options.Add(Keyspace);
        root.Options.Add(Namespace);
        root.Options.Add(Output);
        root.Options.Add(Timeout);
        root.Options.Add(_headers);
        root.Options.Add(_user);
        root.Options.Add(_authorities);
        root.Options.Add(_certificate);
        root.Options.Add(_key);
    }

    /// <summary>Reads the headers and certificates for a proxy in front of the store.</summary>
    /// <exception cref="UsageException">A header is invalid, or a file contains no certificate.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public ProxyAccess ReadProxy(ParseResult arguments, CliHost host)
    {
        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var header in arguments.GetValue(_headers) ?? [])
        {
            var colon = header.IndexOf(':', StringComparison.Ordinal);
            var name = colon > 0 ? header[..colon].Trim() : throw new UsageException("--header looks like 'Name: value'.");
            if (!ProxyAccess.IsHeader(name))
            {
                throw new UsageException($"--header cannot set '{name}': it is no name, or belongs to the bodies of requests.");
            }

            // Several lines of a header mean the same as one line with a list (RFC 9110, section 5.3). Cookies have their own separator.
            var (value, separator) = (header[(colon + 1)..].Trim(), name.Equals("Cookie", StringComparison.OrdinalIgnoreCase) ? "; " : ", ");
            headers[name] = headers.TryGetValue(name, out var earlier) && earlier != value ? earlier + separator + value : value;
        }

        if (headers.ContainsKey("Authorization"))
        {
            arguments.Refuse("together with an Authorization --header", _user);
        }
        else if ((arguments.GetValue(_user) ?? host.Variable(UserVariable)) is { Length: > 0 } user)
        {
            headers["Authorization"] = "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes(user));
        }

        var access = ProxyAccess.Read(headers, arguments.GetValue(_authorities), arguments.GetValue(_certificate), arguments.GetValue(_key));
        if (ResolveEndpoints(arguments, host).All(static endpoint => endpoint.Scheme != Uri.UriSchemeHttps))
        {
            arguments.Refuse("because no endpoint begins with https://", _authorities, _certificate);
        }

        return access;
    }

    /// <summary>Returns the endpoints from the option, or else from the environment, or else the default ones.</summary>
    /// <exception cref="UsageException">The list is empty or contains an invalid address.</exception>
    public IReadOnlyList<Uri> ResolveEndpoints(ParseResult arguments, CliHost host)
    {
        var (text, source) = arguments.GetValue(Endpoints) is { } given ? (given, "--endpoints")
            : host.Variable(EndpointsVariable) is { Length: > 0 } set ? (set, EndpointsVariable)
            : (DefaultEndpoints, "default");
        List<Uri> addresses = [];
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(WithScheme))
        {
            addresses.Add(Uri.TryCreate(part, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" && address.Host.Length > 0
                ? address
                : throw new UsageException($"'{part}' in {source} is not an address; an address looks like http://127.0.0.1:5101."));
        }

        return addresses.Count > 0
            ? addresses
            : throw new UsageException($"{source} names no address; at least one datacenter is needed, as in http://127.0.0.1:5101.");
    }

    // Users often paste host:port, which would otherwise be parsed as a scheme and a path.
    private static string WithScheme(string address) =>
        !address.Contains("://", StringComparison.Ordinal) && address.LastIndexOf(':') is > 0 and var colon
            && ushort.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out _)
            ? $"http://{address}"
            : address;
}
