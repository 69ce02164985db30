using System.CommandLine;
using System.Globalization;
using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Cli.Sessions;

namespace OrleansStore.Cli.Bench;

/// <summary>The options of a benchmark.</summary>
internal sealed class BenchOptions
{
    /// <summary>The key prefix if <c>--prefix</c> is not given.</summary>
    public const string DefaultPrefix = "bench/";

    private const int MaxCallers = 65_536;
    private const int MaxFileBytes = 1 << 30;
    private const int DefaultFileCount = 1000;

    private readonly Argument<BenchMix> _mix = ChoiceOf<BenchMix>.Argument(
        "mix", "The workload: put, get (linearizable), mixed (puts and gets), or cas (a get, then a put that is conditional on the revision read).");

    private readonly DefaultedOption<double> _ratio = new("--ratio", "SHARE", "The share of gets in the mixed workload, from 0 to 1.", 0.5, "0.5");
    private readonly DefaultedOption<KeyDistribution> _distribution = ChoiceOf<KeyDistribution>.Option(
        "--distribution",
        "How keys are chosen: all equally often (uniform), or a few hot keys most of the time (zipf, exponent 0.99).",
        KeyDistribution.Uniform);

    private readonly DefaultedOption<int> _keys = CountOption.Create("--keys", "The number of different keys.", 100_000, 1, BenchKeys.MaxCount);
    private readonly Option<string?> _prefix = NewOption.Text(
        "--prefix", "PREFIX", "The key prefix, percent-encoded. Default: bench/, followed by a random id if the run deletes its keys.");

    private readonly Option<bool?> _preload = new("--preload")
    {
        Description = "Write every key once before the measurement. Default: true for get, mixed and cas, false for put.",
        HelpName = "true|false",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly DefaultedOption<int> _callers = CountOption.Create("--callers", "The number of concurrent callers.", 64, 1, MaxCallers);
    private readonly Option<int?> _connections = CountOption.CreateOptional(
        "--connections",
        "The number of connections. With fewer connections than callers, requests are pipelined. Without --callers, this is also the number of callers. "
            + "Default: one for each caller.",
        1, MaxCallers);

    private readonly DefaultedOption<TimeSpan> _duration = DurationOption.Create(
        "--duration", "How long to measure.", TimeSpan.FromSeconds(10), TimeSpan.FromMilliseconds(1), TimeSpan.FromHours(24));

    private readonly DefaultedOption<TimeSpan> _warmUp = DurationOption.Create(
        "--warm-up", "How long to run before the measurement starts.", TimeSpan.FromSeconds(2), TimeSpan.Zero, TimeSpan.FromHours(1));

    private readonly DefaultedOption<int> _valueBytes = CountOption.Create("--value-size", "The size of a value or a file in bytes.", 256, 0, MaxFileBytes);
    private readonly Option<bool> _files = NewOption.Flag(
        "--files", "Write and read files instead of records, with the driver client. The default of --keys is then 1000.");

    private readonly DefaultedOption<EndpointSpread> _spread = ChoiceOf<EndpointSpread>.Option(
        "--spread", "Spread the connections over all endpoints, or use only the first endpoint.", EndpointSpread.RoundRobin);

    private readonly DefaultedOption<BenchDriverKind> _driver = ChoiceOf<BenchDriverKind>.Option(
        "--driver", "Send raw HTTP without retries (wire), or use the .NET client library with its retries (client).", BenchDriverKind.Wire);

    private readonly Option<ulong?> _seed = NewOption.Number<ulong>("--seed", "NUMBER", "The seed for the choice of keys and operations. Default: random.");
    private readonly Option<bool> _allowErrors = NewOption.Flag("--allow-errors", "Exit with 0 even if some requests failed.");
    private readonly Option<bool> _keep = NewOption.Flag("--keep", "Do not delete the keys at the end. They are also kept with --prefix or --preload false.");

    public BenchOptions(Command command) => command.AddAll(
        _mix, _callers, _connections, _duration, _warmUp, _keys, _distribution, _ratio, _valueBytes, _files, _spread, _driver,
        _preload, _prefix, _seed, _allowErrors, _keep);

    public bool AllowsErrors(ParseResult arguments) => arguments.GetValue(_allowErrors);

    public bool IsPreloaded(ParseResult arguments, BenchMix mix) =>
        arguments.Has(_preload) ? arguments.GetValue(_preload) ?? true : mix != BenchMix.Put;

    /// <summary>Whether the keys are removed at the end. They are kept if another run may need them.</summary>
    public bool RemovesKeys(ParseResult arguments) =>
        !arguments.GetValue(_keep) && arguments.GetValue(_prefix) is null
            && (!arguments.Has(_preload) || arguments.GetValue(_preload) is not false);

    /// <summary>Returns the percent-encoded key prefix. A run that removes its keys gets a unique prefix, so that concurrent runs keep theirs.</summary>
    /// <param name="arguments">The arguments.</param>
    /// <param name="run">A random number that identifies the run.</param>
    public string PrefixOf(ParseResult arguments, uint run) =>
        arguments.GetValue(_prefix) ?? (RemovesKeys(arguments) ? string.Create(CultureInfo.InvariantCulture, $"{DefaultPrefix}{run:x8}/") : DefaultPrefix);

    /// <summary>Reads and validates the settings of the benchmark.</summary>
    /// <param name="session">Endpoints, deadline and namespace.</param>
    /// <param name="arguments">The arguments.</param>
    /// <param name="prefix">The percent-encoded key prefix.</param>
    /// <param name="randomSeed">The seed to use if none is given.</param>
    /// <exception cref="UsageException">An option is out of range or conflicts with another.</exception>
    public BenchPlan Read(CliSession session, ParseResult arguments, string prefix, ulong randomSeed)
    {
        var ratio = _ratio.Read(arguments);
        if (ratio is not (>= 0 and <= 1))
        {
            throw new UsageException($"--ratio is {ratio}; it must be from 0 to 1.");
        }

        if (arguments.GetValue(_mix) != BenchMix.Mixed)
        {
            arguments.Refuse("except in `ostore bench mixed`", _ratio);
        }

        if (session.Security.Headers.Count > 0 && arguments.GetValue(_driver) == BenchDriverKind.Wire)
        {
            throw new UsageException("--driver wire cannot send headers or a proxy login. Use --driver client.");
        }

        var usesFiles = arguments.GetValue(_files);
        if (usesFiles ? arguments.GetValue(_driver) == BenchDriverKind.Wire : _valueBytes.Read(arguments) > StoreLimits.MaxValueBytes)
        {
            throw new UsageException(usesFiles
                ? "--driver wire cannot send files. Use --driver client."
                : $"--value-size is {_valueBytes.Read(arguments)}; without --files it must be from 0 to {StoreLimits.MaxValueBytes}.");
        }

        var connections = arguments.GetValue(_connections);
        var callers = connections is not null && !arguments.Has(_callers) ? connections.Value : _callers.Read(arguments);
        if (connections > callers)
        {
            throw new UsageException($"--connections is {connections}, but --callers is only {callers}. A connection without a caller would be idle.");
        }

        return new BenchPlan
        {
            Mix = arguments.GetValue(_mix),
            ReadRatio = ratio,
            Distribution = _distribution.Read(arguments),
            KeyCount = usesFiles && !arguments.Has(_keys) ? DefaultFileCount : _keys.Read(arguments),
            KeyPrefix = BytesOf(session, prefix),
            Keyspace = session.Keyspace,
            Callers = callers,
            Connections = connections ?? callers,
            ValueBytes = _valueBytes.Read(arguments),
            WarmUp = _warmUp.Read(arguments),
            Duration = _duration.Read(arguments),
            Endpoints = _spread.Read(arguments) == EndpointSpread.First ? [session.Endpoints[0]] : session.Endpoints,
            Timeout = session.Timeout,
            UsesFiles = usesFiles,
            Driver = usesFiles ? BenchDriverKind.Client : _driver.Read(arguments),
            Seed = arguments.GetValue(_seed) ?? randomSeed,
        };
    }

    private static byte[] BytesOf(CliSession session, string text)
    {
        byte[] prefix = [.. session.Namespace is { } space ? space.Prefix.Span : [], .. KeyText.Decode(text)];
        if (prefix.Contains((byte)0))
        {
            throw new UsageException("--prefix contains the byte 0, which is not allowed in a URL path.");
        }

        return prefix.Length + BenchKeys.Digits <= StoreLimits.MaxKeyBytes
            ? prefix
            : throw new UsageException(
                $"With this --prefix, keys have {prefix.Length + BenchKeys.Digits} bytes; at most {StoreLimits.MaxKeyBytes} are allowed.");
    }
}
