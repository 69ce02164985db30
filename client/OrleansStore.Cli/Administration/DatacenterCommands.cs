using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore datacenter</c>: lists and administers datacenters.</summary>
internal sealed class DatacenterCommands : CommandGroup
{
    private readonly Argument<string> _name = new("name") { Description = "The name of the datacenter." };
    private readonly Argument<string?> _listed = new("name") { Description = "Show only this datacenter.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Argument<string?> _checked = new("name")
    {
        Description = "The datacenter to check. Its address must be in --endpoints. Default: the datacenter at the first address.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _address = NewOption.Text(
        "--address",
        "HOST:PORT",
        "Its gateway, or its peer port on the embedded engine. If you omit this, the other datacenters must list it in --remotes or --peers.");

    private readonly Option<int?> _weight = NewOption.Number<int>(
        "--weight", "N", "Its share of the buckets, relative to the weights of the other datacenters. A new datacenter has 1 by default.");

    private readonly Option<string?> _region = NewOption.Text(
        "--region", "NAME", "Its region, or none. The replicas of a bucket are placed in different regions if possible.");

    private readonly Option<string?> _insteadOf = NewOption.Text(
        "--instead-of", "NAME", "The datacenter to replace, which may be lost. It is drained in the same step, so buckets are copied only once.");

    private readonly Option<TimeSpan?> _wait = DurationOption.CreateOptional(
        "--wait", "Drain the datacenter first, and wait up to this long for its buckets to move.", TimeSpan.Zero, TimeSpan.FromDays(7));

    private readonly Option<bool> _dryRun = NewOption.Flag("--dry-run", "Report how many replicas would be copied, and change nothing.");

    public DatacenterCommands(CommandRunner runner)
        : base(runner, "datacenter", "Lists, adds, drains and removes datacenters.\nThe store keeps running, and moves its buckets automatically.")
    {
        Add("list", "Lists the datacenters with their addresses, and shows the progress of bucket moves.", [_listed], ListAsync, "ostore datacenter list");
        Add(
            "add",
            "Adds a datacenter, and prints the options to start it with.\n"
                + "If the datacenter exists, it only prints those options. It refuses settings that differ from the existing ones.",
            [_name, _address, _weight, _region, _insteadOf, _dryRun],
            Change(static (session, name, options, token) => session.Connection.AddDatacenterAsync(name, options, token)),
            "ostore datacenter add dc4 --address 10.0.4.1:5201",
            "ostore datacenter add dc4 --address 10.0.4.1:5201 --instead-of dc1");
        Add(
            "set",
            "Changes the weight or the region of a datacenter.",
            [_name, _weight, _region, _dryRun],
            Change(static (session, name, options, token) => options is { Weight: null, Region: null }
                ? throw new UsageException("There is nothing to change. Give --weight, --region or both.")
                : session.Connection.SetDatacenterAsync(name, options, token)),
            "ostore datacenter set dc2 --weight 2 --region europe");
        Add(
            "drain",
            "Moves the buckets of a datacenter to the other datacenters.",
            [_name, _dryRun],
            Change(static (session, name, options, token) => session.Connection.DrainDatacenterAsync(name, options, token)),
            "ostore datacenter drain dc1 --dry-run");
        Add(
            "resume",
            "Undoes a drain, so that the datacenter gets buckets again.",
            [_name, _dryRun],
            Change(static (session, name, options, token) => session.Connection.ResumeDatacenterAsync(name, options, token)),
            "ostore datacenter resume dc1");
        Add("remove", "Removes a drained datacenter from the store.", [_name, _wait, _dryRun], RemoveAsync, "ostore datacenter remove dc1 --wait 1h");
        Add(
            "ok-to-stop",
            "Checks whether all silos of a datacenter can be stopped now, or replaced by empty ones.\n"
                + "That is safe if the other datacenters have a majority of every bucket, with all committed writes. "
                + "Exits with 0 if it is safe, 1 if it is not, and 6 if the datacenter does not respond.",
            [_checked],
            (session, arguments, token) => StopCheck.RunAsync(session, arguments.GetValue(_checked), token),
            "ostore datacenter ok-to-stop --endpoints http://10.0.1.1:5101",
            "ostore datacenter ok-to-stop dc2 --output json");
    }

    private async Task<ExitCode> ListAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var topology = await session.Connection.GetTopologyAsync(cancellationToken: cancellationToken);
        var shown = arguments.GetValue(_listed) is { } name ? topology with { Datacenters = [TopologyReport.RequireDatacenter(topology, name)] } : topology;
        return TopologyReport.Write(session, shown, isDryRun: false, changed: null);
    }

    private Task<ExitCode> RemoveAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        arguments.Refuse("with --dry-run", arguments.GetValue(_dryRun) ? [_wait] : []);
        var remove = Change((_, name, options, token) => new(DatacenterRemoval.RunAsync(session, name, options, arguments.GetValue(_wait), token)));
        return remove(session, arguments, cancellationToken);
    }

    /// <summary>Creates a command that makes a topology change with the given options, and prints the new topology.</summary>
    private CommandRunner.Body Change(Func<CliSession, string, TopologyChangeOptions, CancellationToken, ValueTask<StoreTopology>> change) =>
        async (session, arguments, cancellationToken) =>
        {
            var (name, region) = (arguments.GetRequiredValue(_name), arguments.GetValue(_region));
            var options = new TopologyChangeOptions
            {
                Address = arguments.GetValue(_address),
                Weight = arguments.GetValue(_weight),
                InsteadOf = arguments.GetValue(_insteadOf),
                Region = region == "none" ? string.Empty : region,
                IsDryRun = arguments.GetValue(_dryRun),
            };
            return TopologyReport.Write(session, await change(session, name, options, cancellationToken), options.IsDryRun, name);
        };
}
