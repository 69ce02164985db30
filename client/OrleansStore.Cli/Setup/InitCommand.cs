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

    private readonly Option<string?> _join = NewOption.Text("--join", "TEXT", "For a datacenter that is added later: the text from `ostore datacenter add`.");

    private readonly Option<string[]> _targets = NewOption.Texts(
        "--backup-target", "NAME=PLACE", "A place for backups that all servers reach: NAME=file:DIR or NAME=s3://BUCKET/PREFIX.");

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
                + "Each server gets a folder, and servers on the same host get successive ports. A later run adds a datacenter or a silo, "
                + "by default with the ports and backup targets of the first run. It never overwrites a file, and exits with 4 instead.",
            "ostore init store --datacenter dc1=10.0.1.1 --datacenter dc2=10.0.2.1 --datacenter dc3=10.0.3.1",
            "ostore init single --datacenter dc1=files.example.com,10.0.1.1 --s3-port 9000 --backup-target main=file:/mnt/backups") =>
        this.AddAll([_folder, _datacenters, _silos, _postgres, _join, _targets, .. _ports.Values, _lifetime]);

    public override IEnumerable<string> UnusedGlobalOptions => ["--keyspace", "--namespace"];

    protected override bool Connects => false;

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var folder = new SetupFolder(arguments.GetValue(_folder) is { Length: > 0 } path ? path : throw new UsageException("The name of the folder is empty."));
        var plan = new StorePlan(Override(folder.ReadDefaults(), arguments), folder.ReadServers());
        await AddServersAsync(plan, arguments, cancellationToken);
        CheckDatacenters(plan, arguments);
        await folder.WriteAsync(plan, session.Host.Time.GetUtcNow(), _lifetime.Read(arguments));
        var servers = plan.Added.Select(server => new InitServerOutput(
            server.Name, server.Datacenter, server.Address, server.PublicUrl(), server.PublicEndpoint(PortKind.Gateway), folder.SettingsPathOf(server)));
        var result = new InitOutput([.. servers], folder.EnvironmentPath, folder.AuthorityFolder);
        return session.WriteResult(result, SetupJson.Default.InitOutput, Describe(result, plan).Select(TerminalText.Plain));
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

    private static IEnumerable<string> Describe(InitOutput result, StorePlan plan)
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

        if (plan.Existing.Count == 0)
        {
            yield return "Then use the store as its administrator:";
            yield return $"  . {ShellText.Quote(result.Environment)} && ostore status";
            yield return $"Keep {result.Authority} safe and off the servers. It signs certificates, and has the keys of the data and the backups.";
        }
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

        return new StoreDefaults(ports, arguments.GetValue(_targets) is [_, ..] targets ? Array.ConvertAll(targets, ParseTarget) : defaults.BackupTargets);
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
