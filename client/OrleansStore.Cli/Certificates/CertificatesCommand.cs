using System.CommandLine;
using System.Text.Json.Serialization;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Certificates;

/// <summary><c>ostore certificates</c></summary>
internal sealed class CertificatesCommand : CliCommand
{
    private readonly Argument<string> _folder = new("folder") { Description = "Where to write the files. It is created if necessary." };

    private readonly Option<string[]> _datacenters = NewOption.Texts(
        "--datacenter", "NAME=HOST,HOST", "A datacenter that runs in its own process, with the host names and addresses that its clients use.");

    private readonly Option<string[]> _clients = NewOption.Texts("--client", "NAME", "Make a client certificate with this name.");

    private readonly DefaultedOption<TimeSpan> _lifetime = CertificateOptions.Lifetime();

    public CertificatesCommand(CommandRunner runner)
        : base(
            runner,
            "certificates",
            "Makes TLS certificates, and prints the flags that use them. For a new store, use `ostore init`.\n"
                + "Without options, they are for three datacenters in one process on this machine. All HTTP certificates are also valid for localhost. "
                + "A later run adds certificates of the same authorities. It never overwrites a file, and exits with 4 instead.",
            "ostore certificates tls",
            "ostore certificates tls --client alice",
            "ostore certificates tls --datacenter dc1=10.0.1.1,dc1.example.com --datacenter dc2=10.0.2.1 --datacenter dc3=10.0.3.1") =>
        this.AddAll(_folder, _datacenters, _clients, _lifetime);

    protected override bool Connects => false;

    protected override Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var datacenters = CertificateOptions.ReadHosts(arguments, _datacenters);
        var clients = arguments.GetValue(_clients) ?? [];
        CertificateOptions.CheckNames(_datacenters, datacenters.Select(static each => each.Name), "-_");
        CertificateOptions.CheckNames(_clients, clients, "-_.@");
        var path = arguments.GetValue(_folder) is { Length: > 0 } given ? given : throw new UsageException("The name of the folder is empty.");
        using var folder = new CertificateFolder(path, session.Host.Time.GetUtcNow(), _lifetime.Read(arguments));

        // In a folder that is in use, --client alone only adds a client.
        var servers = datacenters.Count > 0 || (clients.Length > 0 && Path.Exists(folder.AuthorityPath))
            ? datacenters.ToDictionary(static each => each.Name, each => folder.AddServer($"{each.Name}-", [each.Name], each.Hosts))
            : new() { ["dc1,dc2,dc3"] = folder.AddServer("", ["dc1", "dc2", "dc3"], []) };
        var presented = clients.ToDictionary(static name => name, folder.AddClient);
        folder.Write();
        var result = new CertificatesOutput([.. folder.Paths], Path.GetFullPath(folder.AuthorityPath), servers, presented);
        return Task.FromResult(session.WriteResult(result, CertificatesJson.Default.CertificatesOutput, Describe(result, path).Select(TerminalText.Plain)));
    }

    private static IEnumerable<string> Describe(CertificatesOutput result, string folder)
    {
        yield return $"Wrote {result.Files.Count} files to {folder}. Keep ca.key and peer-ca.key off the servers: they can sign further certificates.";
        foreach (var (name, flags) in result.Servers)
        {
            yield return $"Flags for the server of {name}:";
            yield return $"  {string.Join(' ', flags.Select(ShellText.Quote))}";
        }

        yield return "Clients use https:// addresses and trust the authority (curl takes it as --cacert):";
        yield return $"  export {SecurityOptions.AuthorityVariable}={ShellText.Quote(result.Authority)}";
        foreach (var (name, flags) in result.Clients)
        {
            yield return $"Flags for ostore or curl as {name}, after `ostore access credential create USER --certificate {name}`:";
            yield return $"  {string.Join(' ', flags.Select(ShellText.Quote))}";
        }
    }
}

/// <summary>The result of <c>ostore certificates</c>: the new files, the authority that clients trust, and the flags by server and by client.</summary>
internal sealed record CertificatesOutput(
    IReadOnlyList<string> Files, string Authority, Dictionary<string, string[]> Servers, Dictionary<string, string[]> Clients);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(CertificatesOutput))]
internal sealed partial class CertificatesJson : JsonSerializerContext;
