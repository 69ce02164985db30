using System.CommandLine;
using System.Globalization;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Administration;

/// <summary>The options of <c>ostore keyspace create</c> and <c>set</c> that change a policy. The value <c>none</c> resets a setting.</summary>
internal sealed class PolicyOptions
{
    private const string None = "none";

    private static readonly (string Suffix, long Bytes)[] Sizes =
    [
        ("KiB", 1L << 10), ("MiB", 1L << 20), ("GiB", 1L << 30), ("TiB", 1L << 40),
        ("KB", 1_000), ("MB", 1_000_000), ("GB", 1_000_000_000), ("TB", 1_000_000_000_000), ("", 1),
    ];

    private readonly Option<string?> _synchronous = Create(
        "--synchronous", "A,B", "the datacenters, or regions, that vote and hold all records; none: the ring chooses.");
    private readonly Option<string?> _asynchronous = Create(
        "--asynchronous", "A,B", "those that hold all records for reads nearby, and that no write waits for; or none.");
    private readonly Option<string?> _witness = Create("--witness", "NAME", "the datacenter that votes and keeps only the latest writes; or none.");
    private readonly Option<string?> _acknowledge = Create(
        "--acknowledge", "quorum|all-sync", "whether a write waits for a majority, as by default, or for all voters that keep up.");
    private readonly Option<string?> _defaultTtl = Create("--default-ttl", "TIME", "the time to live of records that are written without one; or none.");
    private readonly Option<string?> _history = Create("--history", "TIME", "how long changes are kept for watches and reads of the past; 10m by default.");
    private readonly Option<string?> _historyBytes = Create("--history-bytes", "SIZE", "how much of them each bucket keeps in memory; 4MiB by default.");
    private readonly Option<string?> _quotaBytes = Create(
        "--quota-bytes", "SIZE", "the size from which on writes that add to it are refused, as 500MB or 2GiB; or none.");
    private readonly Option<string?> _quotaRequests = Create("--quota-requests", "N", "the requests that each silo takes in a second; or none.");

    public IEnumerable<Option> All => [_synchronous, _asynchronous, _witness, _acknowledge, _defaultTtl, _history, _historyBytes, _quotaBytes, _quotaRequests];

    /// <exception cref="UsageException">A value cannot be read.</exception>
    public KeyspacePolicy Read(ParseResult arguments) => new()
    {
        Synchronous = ReadNames(arguments, _synchronous),
        Asynchronous = ReadNames(arguments, _asynchronous),
        Witness = ReadNames(arguments, _witness) switch
        {
            null => null,
            [] => string.Empty,
            [var only] => only,
            _ => throw Wrong(arguments, _witness, "one datacenter")
        },
        Acknowledge = arguments.GetValue(_acknowledge) switch
        {
            null => null,
            "quorum" => Acknowledgement.Quorum,
            "all-sync" => Acknowledgement.AllSynchronous,
            _ => throw Wrong(arguments, _acknowledge, "quorum or all-sync"),
        },
        DefaultTimeToLive = ReadTime(arguments, _defaultTtl),
        History = ReadTime(arguments, _history),
        HistoryBytes = ReadSize(arguments, _historyBytes),
        QuotaBytes = ReadSize(arguments, _quotaBytes),
        QuotaRequests = arguments.GetValue(_quotaRequests) switch
        {
            null => null,
            None => 0,
            var text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
                ? count
                : throw Wrong(arguments, _quotaRequests, "a whole number above 0, or none"),
        },
    };

    private static Option<string?> Create(string name, string helpName, string description) =>
        new(name) { Description = $"create, set: {description}", HelpName = helpName };

    // An empty value usually comes from an unset shell variable, and must not move a keyspace.
    private static string[]? ReadNames(ParseResult arguments, Option<string?> option) =>
        arguments.GetValue(option)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) switch
        {
            [] => throw Wrong(arguments, option, "names with commas between them, or none"),
            [None] => [],
            var names => names,
        };

    private static TimeSpan? ReadTime(ParseResult arguments, Option<string?> option) => arguments.GetValue(option) switch
    {
        null => null,
        None => TimeSpan.Zero,
        var text => DurationOption.TryParse(text, out var time) && time.TotalMilliseconds >= 1
            ? time
            : throw Wrong(arguments, option, "a time, as 30s, 10m or 7d, or none"),
    };

    private static long? ReadSize(ParseResult arguments, Option<string?> option)
    {
        var text = arguments.GetValue(option);
        if (text is null or None)
        {
            return text is null ? null : 0;
        }

        var (suffix, unit) = Sizes.First(size => text.EndsWith(size.Suffix, StringComparison.OrdinalIgnoreCase));
        return double.TryParse(text.AsSpan(..^suffix.Length).Trim(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && number * unit is >= 1 and < long.MaxValue
            ? (long)Math.Round(number * unit)
            : throw Wrong(arguments, option, "a size, as 65536, 500MB or 2GiB, or none");
    }

    private static UsageException Wrong(ParseResult arguments, Option<string?> option, string expected) =>
        new($"{option.Name} is '{arguments.GetValue(option)}'; it must be {expected}.");
}
