using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;
using OrleansStore.Verification.Nemesis;
using OrleansStore.Verification.Nemesis.Faults;
using OrleansStore.Verification.Nemesis.Links;
using OrleansStore.Verification.Nemesis.Processes;

namespace OrleansStore.Cli.Verify;

/// <summary>The options of a verification.</summary>
internal sealed class VerifyOptions
{
    // The repair of each block takes several round trips, so a distant datacenter needs longer to be replaced.
    private const int RecoveryDelays = 3000;

    // The default keyspace cannot have a read policy.
    private const string LocalReadsKeyspace = "verify-local-reads";

    private readonly DefaultedOption<TimeSpan> _duration = DurationOption.Create(
        "--duration", "How long to run the load and the faults.", TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(1), TimeSpan.FromHours(24));

    private readonly Option<FaultKind[]?> _faults = FaultList.CreateOption();
    private readonly DefaultedOption<int> _clients = CountOption.Create(
        "--clients", "The number of concurrent clients. They are spread evenly over the datacenters.", 64, 1, NemesisOptions.MaxClients);

    private readonly DefaultedOption<int> _keys = CountOption.Create(
        "--keys", "The number of keys in use at a time. Keys are replaced by new ones during the run.", 256, 1, 1_000_000);

    private readonly Option<double?> _rate = NewOption.Number<double>("--rate", "NUMBER", "The operations per second of all clients together.");
    private readonly DefaultedOption<LoadKind> _load = ChoiceOf<LoadKind>.Option(
        "--load", "Without --rate: measure the maximum rate and use half of it, or run at full speed.", LoadKind.Half);

    private readonly Option<string?> _silo = NewOption.Text(
        "--silo", "PATH", "The server program to start. Default: the installed ostore-server, or the one built in this clone.");

    private readonly DefaultedOption<ServerEngine> _engine = ChoiceOf<ServerEngine>.Option(
        "--engine", "The engine of the temporary store.", ServerEngine.Orleans);

    private readonly Option<int?> _silos = CountOption.CreateOptional(
        "--silos", "The number of silos in each temporary datacenter. Default: 1, or 2 if --faults names a fault of a silo.", 1, OwnCluster.MaxSilos);

    private readonly DefaultedOption<int> _buckets = CountOption.Create(
        "--buckets", "The number of buckets of the temporary store, a power of two.", 64, 1, 65_536);

    private readonly DefaultedOption<ReadPolicy> _reads = ChoiceOf<ReadPolicy>.Option(
        "--reads", "The read policy of the keyspace in which the temporary store keeps the records.", ReadPolicy.Leader);

    private readonly DefaultedOption<TimeSpan> _delay = DurationOption.Create(
        "--delay", "The one-way network delay between the temporary datacenters.", TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromSeconds(10));

    private readonly DefaultedOption<TimeSpan> _jitter = DurationOption.Create(
        "--jitter", "The maximum random delay that is added to --delay.", TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromSeconds(10));

    private readonly Option<long?> _bandwidth = NewOption.Number<long>(
        "--bandwidth", "KB", "The limit in kilobytes per second for each direction of a connection between the temporary datacenters. Default: no limit.");

    private readonly DefaultedOption<TimeSpan> _recovery = DurationOption.Create(
        "--recovery", "How soon after a fault all datacenters must be ready and all clients served. Also how long to wait for the store at the start.",
        TimeSpan.FromSeconds(30), TimeSpan.FromMilliseconds(1), TimeSpan.FromHours(1));

    private readonly Option<bool> _tables = NewOption.Flag(
        "--tables", "Give the temporary store a tiny --write-buffer, so that its records are in tables on disk.");

    private readonly Option<bool> _secure = NewOption.Flag(
        "--secure", "Run the temporary store with TLS for clients and peers, access control and encryption at rest.");

    private readonly Option<string?> _report = NewOption.Text("--report", "FILE", "Write an HTML report of the run to this file.");
    private readonly Option<ulong?> _seed = NewOption.Number<ulong>(
        "--seed", "NUMBER", "The seed for the choice of operations and faults. Default: random. The result shows the seed.");

    public VerifyOptions(Command command) => command.AddAll(
        _duration, _faults, _clients, _keys, _rate, _load, _silo, _silos, _engine, _buckets, _reads, _delay, _jitter, _bandwidth, _tables, _secure,
        _recovery, _report, _seed);

    /// <summary>Reads and validates the settings of the verification.</summary>
    /// <param name="session">Endpoints, deadline and namespace.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="random">The seed to use if none is given, and a unique name for the run.</param>
    /// <exception cref="UsageException">An option is out of range or conflicts with another.</exception>
    public VerifyPlan Read(CliSession session, ParseResult arguments, (ulong Seed, ulong Name) random)
    {
        var isAttached = arguments.GetResult("--endpoints") is OptionResult { Implicit: false };
        CheckTogether(arguments, isAttached);
        var faults = arguments.GetResult(_faults) is null ? Enum.GetValues<FaultKind>() : arguments.GetValue(_faults)!;
        CheckTime(faults, _duration.Read(arguments), isAttached);
        var space = session.Namespace is { } own ? Encoding.ASCII.GetString(own.Prefix.Span) : "";
        var run = new NemesisOptions
        {
            Duration = _duration.Read(arguments),
            Clients = _clients.Read(arguments),
            Keys = _keys.Read(arguments),
            Rate = arguments.GetValue(_rate),
            LoadShare = _load.Read(arguments) == LoadKind.Half ? 0.5 : 1,
            Faults = faults,
            RequiresAllFaults = !FaultList.IsAll(faults),
            CallTimeout = session.Timeout,
            RecoveryBound = _recovery.Read(arguments) + (arguments.Has(_recovery) ? TimeSpan.Zero : RecoveryDelays * _delay.Read(arguments)),
            Keyspace = session.Keyspace is null or StoreKeyspace.DefaultName || isAttached
                ? session.Keyspace ?? StoreKeyspace.DefaultName
                : throw new UsageException("--keyspace can only be used with --endpoints. The temporary store has only the default keyspace."),
            KeyPrefix = string.Create(CultureInfo.InvariantCulture, $"{space}verify-{random.Name:x16}/"),
            Seed = arguments.GetValue(_seed) ?? random.Seed,
        };
        if (_reads.Read(arguments) == ReadPolicy.Local)
        {
            var policy = new KeyspacePolicy { Reads = ReadPolicy.Local };
            run = run with { Keyspace = LocalReadsKeyspace, NewKeyspace = new() { Buckets = _buckets.Read(arguments), Policy = policy } };
        }

        if (run.FindErrors() is { Count: > 0 } errors)
        {
            throw new UsageException(string.Join(' ', errors));
        }

        return new VerifyPlan(
            run,
            isAttached ? session.Endpoints : null,
            isAttached ? null : SiloLocation.Find(arguments.GetValue(_silo), AppContext.BaseDirectory, Environment.GetEnvironmentVariable("PATH")),
            _buckets.Read(arguments),
            new LinkConditions { Delay = _delay.Read(arguments), Jitter = _jitter.Read(arguments), BytesPerSecond = arguments.GetValue(_bandwidth) * 1000 },
            arguments.GetValue(_report),
            CommandOf(arguments, session, run, isAttached))
        {
            Engine = arguments.Has(_engine) ? _engine.Read(arguments) : null,
            Silos = isAttached ? 1 : ReadSilos(arguments, run.RequiresAllFaults ? faults : []),
            UsesTables = arguments.GetValue(_tables),
            IsSecure = arguments.GetValue(_secure),
        };
    }

    /// <summary>Fails before anything is started if the duration is too short for the faults, and reports the duration they need.</summary>
    private static void CheckTime(FaultKind[] faults, TimeSpan duration, bool isAttached)
    {
        if (isAttached || faults.Length == 0)
        {
            return;
        }

        var chosen = FaultSchedule.Choose(faults, duration);
        if (chosen.Count == 0 || (chosen.Count < faults.Length && !FaultList.IsAll(faults)))
        {
            IReadOnlyList<FaultKind> wanted = FaultList.IsAll(faults) ? [FaultKind.Kill] : faults;
            var seconds = Math.Ceiling(FaultSchedule.TimeFor(wanted).TotalSeconds);
            throw new UsageException($"--duration is {DurationOption.Show(duration)}; {FaultList.Show(wanted)} needs at least {seconds:0}s.");
        }
    }

    private int ReadSilos(ParseResult arguments, FaultKind[] required)
    {
        var silos = arguments.GetValue(_silos) ?? (required.Any(FaultEvent.IsOfOneSilo) ? 2 : 1);
        if (silos == 1)
        {
            return silos;
        }

        arguments.Refuse("with several silos, except on Linux", CallerLookup.IsSupported ? [] : [_delay, _jitter, _bandwidth]);
        return _engine.Read(arguments) == ServerEngine.Orleans ? silos : throw new UsageException("Several silos in a datacenter need --engine orleans.");
    }

    private void CheckTogether(ParseResult arguments, bool isAttached)
    {
        if (arguments.GetValue(_bandwidth) is <= 0 and var bandwidth)
        {
            throw new UsageException($"--bandwidth is {bandwidth}; it must be above 0.");
        }

        if (!int.IsPow2(_buckets.Read(arguments)))
        {
            throw new UsageException($"--buckets is {_buckets.Read(arguments)}; it must be a power of two.");
        }

        if (arguments.GetValue(_rate) is { } rate && (arguments.Has(_load) || !double.IsFinite(rate)))
        {
            throw new UsageException(arguments.Has(_load)
                ? "--rate and --load both set the request rate. Give only one of them."
                : $"--rate is {rate}; it must be a number above 0.");
        }

        arguments.Refuse(
            "with --endpoints, because it only applies to a store that verify starts",
            isAttached ? [_silo, _silos, _engine, _buckets, _reads, _delay, _jitter, _bandwidth, _tables, _secure] : []);
    }

    // Returns a command line that repeats the run, including its seed.
    private string CommandOf(ParseResult arguments, CliSession session, NemesisOptions run, bool isAttached)
    {
        var command = new StringBuilder("ostore verify");
        Add("--endpoints", isAttached, string.Join(',', session.Endpoints.Select(endpoint => endpoint.GetLeftPart(UriPartial.Authority))));
        Add("--namespace", session.Namespace is not null, session.Namespace?.Name);
        Add("--duration", true, DurationOption.Show(run.Duration));
        Add("--faults", true, FaultList.Show(run.Faults));
        Add("--clients", true, run.Clients);
        Add("--keys", true, run.Keys);
        Add("--rate", run.Rate is not null, run.Rate);
        Add("--load", run.Rate is null, ChoiceOf<LoadKind>.WordOf(_load.Read(arguments)));
        Add("--engine", arguments.Has(_engine), ChoiceOf<ServerEngine>.WordOf(_engine.Read(arguments)));
        Add("--silos", arguments.Has(_silos), arguments.GetValue(_silos));
        Add("--buckets", arguments.Has(_buckets), _buckets.Read(arguments));
        Add("--reads", arguments.Has(_reads), ChoiceOf<ReadPolicy>.WordOf(_reads.Read(arguments)));
        Add("--delay", arguments.Has(_delay), DurationOption.Show(_delay.Read(arguments)));
        Add("--jitter", arguments.Has(_jitter), DurationOption.Show(_jitter.Read(arguments)));
        Add("--bandwidth", arguments.GetValue(_bandwidth) is not null, arguments.GetValue(_bandwidth));
        Add("--timeout", run.CallTimeout != new NemesisOptions { KeyPrefix = "-" }.CallTimeout, DurationOption.Show(run.CallTimeout));
        Add("--recovery", arguments.Has(_recovery), DurationOption.Show(run.RecoveryBound));
        Add("--keyspace", isAttached && run.Keyspace != StoreKeyspace.DefaultName, run.Keyspace);
        command.Append(arguments.GetValue(_tables) ? " --tables" : "");
        command.Append(arguments.GetValue(_secure) ? " --secure" : "");
        Add("--seed", true, run.Seed);
        return command.ToString();

        void Add(string name, bool isGiven, object? value)
        {
            if (isGiven)
            {
                command.Append(CultureInfo.InvariantCulture, $" {name} {value}");
            }
        }
    }
}
