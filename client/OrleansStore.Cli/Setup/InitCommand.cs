using System.CommandLine;
using OrleansStore.Cli.Certificates;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Setup;

/// <summary><c>ostore init</c></summary>
internal sealed class InitCommand : CliCommand
{
    private readonly Argument<string> _folder = new("folder") { Description = "Where to write the files. It is created if necessary." };

    private readonly Option<string[]> _datacenters = NewOption.Texts(
        "--datacenter",
        "NAME=HOST,HOST",
        "A new datacenter. Others connect to its first host. It listens on the last IP address of the list, or else on that of the first host.");

    private readonly Option<string[]> _silos = NewOption.Texts("--silo", "DATACENTER=HOST,HOST", "A further silo of a datacenter.");

    private readonly Option<string?> _postgres = NewOption.Text(
        "--postgres", "CONNECTION", "Keep the data of the new datacenters in PostgreSQL. {datacenter} is replaced by the datacenter's name.");

    private readonly Option<string?> _join = NewOption.Text(
        "--join", "TEXT", "For a datacenter that is added later, or replaced under its name: the text from `ostore datacenter add`.");

    private readonly Option<string?> _restoreOf = NewOption.Text(
        "--restore-of",
        "FOLDER",
        "For a new store that will restore a backup: the folder of the original. Its authority for clients, backup key, backup targets and ports are kept.");

    private readonly Option<string[]> _targets = NewOption.Texts(
        "--backup-target", "NAME=PLACE", "A place for backups that all servers reach: NAME=file:DIR or NAME=s3://BUCKET/PREFIX.");

    private readonly Option<string?> _s3Endpoint = NewOption.Text(
        "--backup-s3-endpoint", "URL", "The address of an S3-compatible service for the s3:// targets. Default: Amazon S3.");

    private readonly Dictionary<PortKind, Option<int?>> _ports = new()
    {
        [PortKind.Http] = PortOption("--http-port", "The HTTPS port. Default: 5101."),
        [PortKind.Gateway] = PortOption("--gateway-port", "The port for other datacenters. Default: 5201."),
        [PortKind.Silo] = PortOption("--silo-port", "The port for other silos. Default: 5301."),
        [PortKind.S3] = PortOption("--s3-port", "Serve S3 on this port, such as 9000."),
        [PortKind.Etcd] = PortOption("--etcd-port", "Serve the etcd protocol on this port, such as 2379."),
        [PortKind.Consul] = PortOption("--consul-port", "Serve the HTTP API of Consul on this port, such as 8500."),
    };

    private readonly DefaultedOption<TimeSpan> _lifetime = CertificateOptions.Lifetime();

    public InitCommand(CommandRunner runner)
        : base(
            runner,
            "init",
            "Writes the settings, certificates and keys of a store with TLS, access control and encryption.\n"
                + "Each server gets a folder, and servers on the same host get successive ports. A later run adds or replaces a datacenter, or adds a silo, "
                + "by default with the ports and backup targets of the first run. It never overwrites a key or a server's file, and exits with 4 instead.",
            "ostore init store --datacenter dc1=10.0.1.1 --datacenter dc2=10.0.2.1 --datacenter dc3=10.0.3.1",
            "ostore init single --datacenter dc1=files.example.com,10.0.1.1 --s3-port 9000 --backup-target main=file:/mnt/backups",
            "ostore init restored --restore-of store --datacenter dc1=10.0.4.1 --datacenter dc2=10.0.5.1 --datacenter dc3=10.0.6.1") =>
        this.AddAll([_folder, _datacenters, _silos, _postgres, _join, _restoreOf, _targets, _s3Endpoint, .. _ports.Values, _lifetime]);

    protected override bool Connects => false;

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var folder = new SetupFolder(arguments.GetValue(_folder) is { Length: > 0 } path ? path : throw new UsageException("The name of the folder is empty."));
        var original = FindOriginal(folder, arguments);
        var plan = new StorePlan(Override((original ?? folder).ReadDefaults(), arguments), folder.ReadServers());
        await AddServersAsync(plan, arguments, cancellationToken);
        CheckDatacenters(plan, arguments);
        await folder.WriteAsync(plan, original, session.Host.Time.GetUtcNow(), _lifetime.Read(arguments));
        var servers = plan.Added.Select(server => new InitServerOutput(
            server.Name, server.Datacenter, server.Address, server.PublicUrl(), server.PublicEndpoint(PortKind.Gateway), folder.SettingsPathOf(server)));
        var result = new InitOutput([.. servers], folder.EnvironmentPath, folder.AuthorityFolder);
        return session.WriteResult(result, SetupJson.Default.InitOutput, Describe(result, plan, isRestore: original is not null).Select(TerminalText.Plain));
    }

    private static Option<int?> PortOption(string name, string description)
    {
        var option = CountOption.CreateOptional(name, description, 1, ushort.MaxValue);
        option.HelpName = "PORT";
        return option;
    }

    // A folder becomes absolute, because the servers may start in other folders. The server checks the remaining syntax.
    private static string ParseTarget(string text) => text.Split('=', 2) switch
    {
        [{ Length: > 0 }, var place] when place.StartsWith("s3://", StringComparison.Ordinal) => text,
        [{ Length: > 0 } name, var place] when place.Split(':', 2) is ["file", { Length: > 0 } folder] => $"{name}=file:{Path.GetFullPath(folder)}",
        _ => null,
    } is { } target && !target.Contains(',', StringComparison.Ordinal)
        ? target
        : throw new UsageException("--backup-target must be NAME=file:DIR or NAME=s3://BUCKET/PREFIX, without a comma in the full path.");

    private static IEnumerable<string> Describe(InitOutput result, StorePlan plan, bool isRestore)
    {
        if (plan.Added.Any(static server => server.Postgres is not null && server.Name == server.Datacenter))
        {
            yield return "First create the tables of each new datacenter with `ostore schema apply`.";
        }

        yield return "Copy the folder of each server to its machine, and start it there:";
        foreach (var server in result.Servers)
        {
            yield return $"  ostore-server --config {ShellText.Quote(server.Settings)}    # on {server.Address}, serves {server.Url}";
            var planned = plan.Added.First(each => each.Name == server.Name);
            foreach (var front in planned.Ports.Keys.Where(static kind => kind is PortKind.S3 or PortKind.Etcd or PortKind.Consul))
            {
                yield return $"    # {(front == PortKind.Etcd ? "etcd" : front.ToString())} at https://{planned.PublicEndpoint(front)}";
            }
        }

        foreach (var silo in plan.Added.Where(server => server.Name != server.Datacenter && !server.UsesSeed() && plan.Existing.Count > 0))
        {
            var gateway = silo.PublicEndpoint(PortKind.Gateway);
            yield return $"Add \"{silo.Datacenter}={gateway}\" to Remotes in the settings of the other datacenters, and restart them one at a time.";
        }

        if (plan.Replaced?.PublicEndpoint(PortKind.Gateway) is { } before && plan.Added[0].PublicEndpoint(PortKind.Gateway) is var after && before != after)
        {
            yield return $"Replace {before} by {after} in the Remotes of the other datacenters, and restart them one at a time.";
        }

        if (plan.Defaults.BackupTargets.Any(IsInS3))
        {
            yield return "Give each server its credentials for the backups, such as the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.";
        }

        if (plan.Existing.Count == 0)
        {
            yield return "Then use the store as its administrator:";
            yield return $"  . {ShellText.Quote(result.Environment)} && ostore status";
            if (isRestore)
            {
                yield return "Find the backup with `ostore backup list`, and load it with `ostore restore ID`. Add --with-credentials to keep the old tokens.";
            }

            yield return $"Keep {result.Authority} safe and off the servers. It signs certificates, and has the keys of the data and the backups.";
        }
    }

    private static bool IsInS3(string target) => target.Split('=', 2) is [_, var place] && place.StartsWith("s3://", StringComparison.Ordinal);

    // The text is not quoted, because a user may have put credentials into it.
    private static string ParseS3Endpoint(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && address is { Scheme: "http" or "https", PathAndQuery: "/", Fragment: "", UserInfo: "" }
            ? address.GetLeftPart(UriPartial.Authority)
            : throw new UsageException("--backup-s3-endpoint must be an http or https address without a path or a user, such as https://minio.example.com.");

    private SetupFolder? FindOriginal(SetupFolder folder, ParseResult arguments)
    {
        arguments.Refuse("for an existing store. Name a new folder", folder.HasStore ? [_restoreOf] : []);
        return arguments.GetValue(_restoreOf) is not { } path ? null
            : new SetupFolder(path) is { HasStore: true } original ? original
            : throw new UsageException($"--restore-of must name the folder of an earlier `ostore init`, but '{path}' has no authority/store.json.");
    }

    private StoreDefaults Override(StoreDefaults defaults, ParseResult arguments)
    {
        var ports = defaults.FirstPorts.ToDictionary();
        foreach (var (kind, option) in _ports)
        {
            if (arguments.GetValue(option) is { } port)
            {
                ports[kind] = port;
            }
        }

        var targets = arguments.GetValue(_targets) is [_, ..] given ? Array.ConvertAll(given, ParseTarget) : defaults.BackupTargets;
        var usesS3 = targets.Any(IsInS3);
        arguments.Refuse("without --backup-target NAME=s3://BUCKET/PREFIX", usesS3 ? [] : [_s3Endpoint]);
        var endpoint = arguments.GetValue(_s3Endpoint) is { } text ? ParseS3Endpoint(text) : defaults.BackupS3Endpoint;
        return new StoreDefaults(ports, targets, usesS3 ? endpoint : null, defaults.Buckets);
    }

    private async Task AddServersAsync(StorePlan plan, ParseResult arguments, CancellationToken cancellationToken)
    {
        var datacenters = CertificateOptions.ReadHosts(arguments, _datacenters);
        CertificateOptions.CheckNames(_datacenters, datacenters.Select(static each => each.Name), "-_");
        foreach (var (name, hosts) in datacenters)
        {
            if (SetupFolder.IsReserved(name))
            {
                throw new UsageException($"A datacenter cannot have the name {name}, because this command writes another folder of that name.");
            }

            plan.AddDatacenter(name, await Machine.FindAsync(name, hosts, cancellationToken), arguments.GetValue(_postgres), arguments.GetValue(_join));
        }

        foreach (var (name, hosts) in CertificateOptions.ReadHosts(arguments, _silos))
        {
            plan.AddSilo(name, await Machine.FindAsync(name, hosts, cancellationToken));
        }

        if (plan.Added.Count == 0)
        {
            throw new UsageException("Name the datacenters, as in: --datacenter dc1=10.0.1.1 --datacenter dc2=10.0.2.1 --datacenter dc3=10.0.3.1");
        }
    }

    private void CheckDatacenters(StorePlan plan, ParseResult arguments)
    {
        var added = plan.Added.Where(static server => server.Name == server.Datacenter).ToList();
        arguments.Refuse("without --datacenter", added.Count == 0 ? [_postgres, _join] : []);
        arguments.Refuse("for a new store. Name the folder of the first `ostore init`", plan.Existing.Count == 0 ? [_join] : []);
        if (added is [{ Postgres: { } postgres }, ..]
            && (postgres.Length == 0 || (added.Count > 1 && !postgres.Contains("{datacenter}", StringComparison.Ordinal))))
        {
            throw new UsageException("Each datacenter needs its own database, so --postgres must contain {datacenter}, as in Host=db.{datacenter}.example.");
        }

        if (plan.Existing.Count > 0 && added.Count > 1)
        {
            throw new UsageException("Add one datacenter at a time, because each has its own --join text.");
        }

        if (plan.Existing.Count > 0 && added is [{ Join: null or "" } joining])
        {
            throw new UsageException(
                $"The store must know {joining.Name} first. Run `ostore datacenter add {joining.Name} --address " +
                $"{ShellText.Quote(joining.PublicEndpoint(PortKind.Gateway))}`, and repeat this command with the --join text that it prints.");
        }
    }
}
