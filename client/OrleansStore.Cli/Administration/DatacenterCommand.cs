using System.CommandLine;
using OrleansStore.Cli.Commands;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Stopping;
using OrleansStore.Client;

namespace OrleansStore.Cli.Administration;

/// <summary><c>ostore datacenter</c>: lists and administers datacenters.</summary>
internal sealed class DatacenterCommand : CliCommand
{
    private const int MaxNamedBuckets = 16;

    private readonly Argument<DatacenterAction> _action = ChoiceOf<DatacenterAction>.Argument(
        "action",
        "list: shows the datacenters, or the named one, with their addresses and the progress of moves. "
        + "add: adds a datacenter and prints what to start it with; for an existing one it only prints that, and refuses options that differ. "
        + "set: changes the weight or region. drain: moves its buckets to the others. resume: undoes a drain. "
        + "remove: takes a drained one out. ok-to-stop: tells whether the datacenter may be stopped, or replaced by an empty one, now.");

    private readonly Argument<string?> _name = new("name")
    {
        Description = "The datacenter. For ok-to-stop one of those at --endpoints; default: the one at the first address.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _address = new("--address")
    {
        Description = "add: where the others reach its peer port. Without it their --peers must say so.",
        HelpName = "HOST:PORT"
    };
    private readonly Option<int?> _weight = new("--weight")
    {
        Description = "add, set: its part of the buckets, in proportion to the others' weights. Default: 1.",
        HelpName = "N"
    };
    private readonly Option<string?> _region = new("--region")
    {
        Description = "add, set: its region, or none. Copies of a bucket go to different regions first.",
        HelpName = "NAME"
    };
    private readonly Option<string?> _insteadOf = new("--instead-of")
    {
        Description = "add: whose place it takes. That one may be lost; it is drained in the same step, so that buckets are copied once.",
        HelpName = "NAME"
    };
    private readonly DefaultedOption<TimeSpan> _wait = DurationOption.Create(
        "--wait",
        "remove: drains the datacenter if it is not drained, and waits for so long until its buckets have moved.",
        TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromDays(7));
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "add, set, drain, resume, remove: only reports what would move." };

    public DatacenterCommand(CommandRunner runner)
        : base(
            runner,
            "datacenter",
            "Adds, drains and removes datacenters while the store runs; its buckets follow by themselves. Or tells whether a datacenter may be stopped: whether the others have a majority of every bucket, with everything that is committed. The exit code is 0 if so, 1 if not, and 6 if it does not answer.",
            "ostore datacenter add dc4 --address 10.0.4.1:5201",
            "ostore datacenter add dc4 --address 10.0.4.1:5201 --instead-of dc1",
            "ostore datacenter set dc2 --weight 2 --region europe",
            "ostore datacenter drain dc1 --dry-run",
            "ostore datacenter remove dc1 --wait 1h",
            "ostore datacenter ok-to-stop --endpoints http://10.0.1.1:5101",
            "ostore datacenter ok-to-stop dc2 --output json")
    {
        Arguments.Add(_action);
        Arguments.Add(_name);
        Options.Add(_address);
        Options.Add(_weight);
        Options.Add(_region);
        Options.Add(_insteadOf);
        Options.Add(_wait);
        Options.Add(_dryRun);
    }

    protected override async Task<ExitCode> RunAsync(CliSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var name = arguments.GetValue(_name);
        var action = arguments.GetRequiredValue(_action);
        RefuseUnusedOptions(arguments, action);
        if (action != DatacenterAction.OkToStop)
        {
            return await ChangeAsync(session, arguments, action, name, cancellationToken);
        }

        var answers = await StopClient.AskAllAsync(
            name is null ? [session.Endpoints[0]] : session.Endpoints, session.Timeout, session.Host.Time, session.Proxy, cancellationToken);
        var answer = answers.Select(each => each.Answer).FirstOrDefault(each => each is not null && (name is null || each.Datacenter == name))
            ?? throw new StoreException(ErrorCode.Unavailable, $"{name ?? "The datacenter"} does not answer: {Describe(answers)}.");
        var isSafe = answer.Obstacles.Count == 0;
        if (session.IsJson)
        {
            session.WriteJson(json => Write(json, answer, isSafe));
        }
        else
        {
            Write(session.Output, answer, isSafe);
        }

        return isSafe ? ExitCode.Ok : ExitCode.Failed;
    }

    /// <exception cref="UsageException">An option was given that the action would ignore, or set has nothing to change.</exception>
    private void RefuseUnusedOptions(ParseResult arguments, DatacenterAction action)
    {
        var isDryRun = arguments.GetValue(_dryRun);
        if (action != DatacenterAction.Add && (arguments.GetValue(_address) ?? arguments.GetValue(_insteadOf)) is not null)
        {
            throw new UsageException("--address and --instead-of go with add only.");
        }

        if (action != DatacenterAction.Add && (arguments.GetValue(_weight) is null && arguments.GetValue(_region) is null) == (action == DatacenterAction.Set))
        {
            throw new UsageException("--weight and --region go with add and set, and set needs one of them.");
        }

        if (_wait.IsGiven(arguments) && (action != DatacenterAction.Remove || isDryRun))
        {
            throw new UsageException("--wait goes with remove only, and not with --dry-run.");
        }

        if (isDryRun && action is DatacenterAction.List or DatacenterAction.OkToStop)
        {
            throw new UsageException("--dry-run goes with add, set, drain, resume and remove.");
        }
    }

    private async Task<ExitCode> ChangeAsync(
        CliSession session, ParseResult arguments, DatacenterAction action, string? name, CancellationToken cancellationToken)
    {
        var (address, weight, insteadOf) = (arguments.GetValue(_address), arguments.GetValue(_weight), arguments.GetValue(_insteadOf));
        var (region, isDryRun) = (arguments.GetValue(_region), arguments.GetValue(_dryRun));
        if (action == DatacenterAction.List)
        {
            var topology = await session.Connection.GetTopologyAsync(cancellationToken: cancellationToken);
            var shown = name is null ? topology : topology with { Datacenters = [TopologyReport.RequireDatacenter(topology, name)] };
            TopologyReport.Write(session, shown, isDryRun: false, added: null);
            return ExitCode.Ok;
        }

        if (name is null)
        {
            throw new UsageException($"Which datacenter? ostore datacenter {ChoiceOf<DatacenterAction>.WordOf(action)} NAME");
        }

        var options = new TopologyChangeOptions
        {
            Address = address,
            Weight = weight,
            InsteadOf = insteadOf,
            Region = region == "none" ? string.Empty : region,
            IsDryRun = isDryRun
        };
        var answer = action switch
        {
            DatacenterAction.Add => await session.Connection.AddDatacenterAsync(name, options, cancellationToken),
            DatacenterAction.Set => await session.Connection.SetDatacenterAsync(name, options, cancellationToken),
            DatacenterAction.Drain => await session.Connection.DrainDatacenterAsync(name, options, cancellationToken),
            DatacenterAction.Resume => await session.Connection.ResumeDatacenterAsync(name, options, cancellationToken),
            _ => await DatacenterRemoval.RunAsync(session, name, options, _wait.IsGiven(arguments) ? _wait.Read(arguments) : null, cancellationToken),
        };
        TopologyReport.Write(session, answer, isDryRun, name);
        return ExitCode.Ok;
    }

    private static string Describe(IReadOnlyList<(Uri Endpoint, StopAnswer? Answer, string? Problem)> answers) =>
        string.Join("; ", answers.Select(each =>
            $"{each.Endpoint.GetLeftPart(UriPartial.Authority)} {(each.Answer is { } other ? $"is {other.Datacenter}" : each.Problem)}"));

    private static void Write(TextWriter output, StopAnswer answer, bool isSafe)
    {
        output.WriteLine(isSafe ? $"{answer.Datacenter} may be stopped, before you ask another one" : $"{answer.Datacenter} must not be stopped");
        foreach (var obstacle in answer.Obstacles)
        {
            output.WriteLine($"  {TerminalText.Plain(obstacle.Detail)}");
        }

        if (answer.BucketCount > 0)
        {
            var more = answer.BucketCount > MaxNamedBuckets ? ", ..." : "";
            output.WriteLine($"  {answer.BucketCount} buckets would lose their majority: {string.Join(", ", answer.Buckets.Take(MaxNamedBuckets))}{more}");
        }
    }

    private static void Write(System.Text.Json.Utf8JsonWriter json, StopAnswer answer, bool isSafe)
    {
        json.WriteString("datacenter"u8, answer.Datacenter);
        json.WriteBoolean("okToStop"u8, isSafe);
        json.WriteNumber("bucketCount"u8, answer.BucketCount);
        json.WriteStartArray("buckets"u8);
        foreach (var bucket in answer.Buckets)
        {
            json.WriteNumberValue(bucket);
        }

        json.WriteEndArray();
        json.WriteStartArray("obstacles"u8);
        foreach (var obstacle in answer.Obstacles)
        {
            json.WriteStartObject();
            json.WriteString("code"u8, obstacle.Code);
            json.WriteString("datacenter"u8, obstacle.Datacenter);
            json.WriteNumber("buckets"u8, obstacle.Buckets);
            json.WriteString("detail"u8, obstacle.Detail);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
