using System.CommandLine;
using System.Globalization;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Sessions;

/// <summary>The options that every command takes.</summary>
internal sealed class GlobalOptions
{
    public const string EndpointsVariable = "OSTORE_ENDPOINTS";
    public const string KeyspaceVariable = "OSTORE_KEYSPACE";

    /// <summary>The variable with the tokens of all enclosing locks, separated by commas. Every write of <c>ostore</c> carries them.</summary>
    public const string LockVariable = "OSTORE_LOCK";

    /// <summary>The timeout for one page of a scan if <c>--timeout</c> is not given.</summary>
    public static readonly TimeSpan DefaultPageTimeout = TimeSpan.FromSeconds(15);

    private const string DefaultEndpoints = "http://127.0.0.1:5101,http://127.0.0.1:5102,http://127.0.0.1:5103";

    public SecurityOptions Security { get; } = new();

    public Option<string?> Endpoints { get; } = NewOption.Text(
        "--endpoints", "URL,URL", $"The addresses of the datacenters, nearest first. Default: {EndpointsVariable}, or else 127.0.0.1:5101 to 5103.");

    public DefaultedOption<OutputFormat> Output { get; } = ChoiceOf<OutputFormat>.Option(
        "--output", "Print results as text, or as one JSON object per line.", OutputFormat.Table);

    public DefaultedOption<TimeSpan> Timeout { get; } = DurationOption.Create(
        "--timeout",
        "The time limit for a request, including its retries, up to 60s. If not given, each page of a listing gets 15s.",
        TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(60));

    public Option<string?> Namespace { get; } = NewOption.Text(
        "--namespace", "NAME", "Read and write only the keys of this namespace. They are stored with the prefix ~NAME/.", "-n");

    public Option<string?> Keyspace { get; } = NewOption.Text(
        "--keyspace", "NAME", $"The keyspace to use. Default: {KeyspaceVariable}, or else the keyspace named default.", "-k");

    public void AddTo(Command root)
    {
        Output.Aliases.Add("-o");
        foreach (var option in (Option[])[Endpoints, Keyspace, Namespace, Output, Timeout, .. Security.All])
        {
            option.Recursive = true;
            root.Options.Add(option);
        }
    }

    /// <summary>Returns the endpoints from the option, or else from the environment, or else the default ones.</summary>
    /// <exception cref="UsageException">The list is empty or contains an invalid address.</exception>
    public IReadOnlyList<Uri> ResolveEndpoints(ParseResult arguments, CliHost host)
    {
        var (text, source) = arguments.GetValue(Endpoints) is { } given ? (given, "--endpoints")
            : host.Variable(EndpointsVariable) is { Length: > 0 } set ? (set, EndpointsVariable)
            : (DefaultEndpoints, "default");
        List<Uri> addresses = [];
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(Complete))
        {
            addresses.Add(Uri.TryCreate(part, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" && address.Host.Length > 0
                ? address
                : throw new UsageException($"'{part}' in {source} is not a valid address. Use the form http://127.0.0.1:5101."));
        }

        return addresses.Count > 0
            ? addresses
            : throw new UsageException($"{source} contains no address. Give at least one, such as http://127.0.0.1:5101.");

        string Complete(string address) => WithScheme(address, Security.IsUsed(arguments, host));
    }

    // Users often paste host:port, which would otherwise be parsed as a scheme and a path. A credential for another machine needs https.
    private static string WithScheme(string address, bool hasCredential) =>
        !address.Contains("://", StringComparison.Ordinal) && address.LastIndexOf(':') is > 0 and var colon
            && ushort.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out _)
            ? $"{(hasCredential && !IsLoopback(address) ? "https" : "http")}://{address}"
            : address;

    private static bool IsLoopback(string address) => Uri.TryCreate($"http://{address}", UriKind.Absolute, out var url) && url.IsLoopback;
}
