using System.CommandLine;
using System.Globalization;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Administration;

/// <summary>The options of <c>ostore keyspace create</c> and <c>set</c> that change a policy. The value <c>none</c> resets a setting.</summary>
internal sealed class PolicyOptions
{
    private const string None = "none";

    private readonly Option<string?> _synchronous = NewOption.Text(
        "--synchronous", "A,B", "The datacenters or regions that vote and hold all records. With none, the store chooses them.");

    private readonly Option<string?> _asynchronous = NewOption.Text(
        "--asynchronous", "A,B", "The datacenters that hold all records for local reads, or none. Writes do not wait for them.");

    private readonly Option<string?> _witness = NewOption.Text("--witness", "NAME", "A datacenter that votes but keeps only the latest writes, or none.");
    private readonly Option<string?> _acknowledge = NewOption.Text(
        "--acknowledge", "quorum|all-sync", "Whether a write waits for a majority (the default), or for all voters that are keeping up.");

    private readonly Option<string?> _reads = NewOption.Text(
        "--reads", "leader|local", "Whether linearizable reads need the leader (the default), or are local. With local, writes wait for the farthest copy.");

    private readonly Option<string?> _defaultTtl = NewOption.Text("--default-ttl", "TIME", "The time to live of records written without one, or none.");
    private readonly Option<string?> _history = NewOption.Text(
        "--history", "TIME", "How long changes are kept for watches, undelete and reads of earlier versions. Default: 10m.");

    private readonly Option<string?> _historyBytes = NewOption.Text("--history-bytes", "SIZE", "How much history each bucket keeps. Default: 4MiB.");
    private readonly Option<string?> _quotaBytes = NewOption.Text(
        "--quota-bytes", "SIZE", "The size limit, such as 500MB or 2GiB, or none. At the limit, writes that add data are refused.");

    private readonly Option<string?> _quotaRequests = NewOption.Text("--quota-requests", "N", "The limit of requests per second for each silo, or none.");

    private readonly Option<string?> _fileCopies = NewOption.Text(
        "--file-copies", "N", "How many copies each block of a file has. With none, as many as there are synchronous datacenters.");

    private readonly Option<string?> _inlineBytes = NewOption.Text(
        "--inline-bytes", "SIZE", "The size up to which a file is kept in one record with its name, at most 64KiB. Default: 4KiB.");

    private readonly Option<string?> _compression =
        NewOption.Text("--compression", "on|off", "Whether new blocks of files and tables are compressed. Default: on.");
    private readonly Option<string?> _quotaFileBytes = NewOption.Text("--quota-file-bytes", "SIZE", "The limit for the total size of files, or none.");

    private readonly Option<string?> _splitBytes = NewOption.Text(
        "--split-bytes", "SIZE", "The size of a bucket at which the keyspace doubles its buckets, or none for never. A new keyspace starts with 1GiB.");

    private readonly Option<string?> _maxBuckets = NewOption.Text(
        "--max-buckets", "N", "The number of buckets up to which the keyspace doubles by itself, a power of two. Default: 2048.");

    public IEnumerable<Option> All =>
    [
        _synchronous, _asynchronous, _witness, _acknowledge, _reads, _defaultTtl, _history, _historyBytes, _quotaBytes, _quotaRequests, _fileCopies,
        _inlineBytes, _compression, _quotaFileBytes, _splitBytes, _maxBuckets,
    ];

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
        Reads = arguments.GetValue(_reads) switch
        {
            null => null,
            "leader" or None => ReadPolicy.Leader,
            "local" => ReadPolicy.Local,
            _ => throw Wrong(arguments, _reads, "leader or local"),
        },
        DefaultTimeToLive = ReadTime(arguments, _defaultTtl),
        History = ReadTime(arguments, _history),
        HistoryBytes = ReadSize(arguments, _historyBytes),
        QuotaBytes = ReadSize(arguments, _quotaBytes),
        QuotaRequests = ReadCount(arguments, _quotaRequests),
        FileCopies = ReadCount(arguments, _fileCopies),
        InlineBytes = ReadSize(arguments, _inlineBytes) is var inline and not > KeyspacePolicy.MaxInlineBytes
            ? (int?)inline
            : throw Wrong(arguments, _inlineBytes, "at most 64KiB"),
        Compression = arguments.GetValue(_compression) switch
        {
            null => null,
            "on" => true,
            "off" => false,
            _ => throw Wrong(arguments, _compression, "on or off"),
        },
        QuotaFileBytes = ReadSize(arguments, _quotaFileBytes),
        SplitBytes = ReadSize(arguments, _splitBytes),
        MaxBuckets = ReadCount(arguments, _maxBuckets),
    };

    private static int? ReadCount(ParseResult arguments, Option<string?> option) => arguments.GetValue(option) switch
    {
        null => null,
        None => 0,
        var text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
            ? count
            : throw Wrong(arguments, option, "a whole number above 0, or none"),
    };

    // An empty value usually comes from an unset shell variable, and must not move a keyspace.
    private static string[]? ReadNames(ParseResult arguments, Option<string?> option) =>
        arguments.GetValue(option)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) switch
        {
            [] => throw Wrong(arguments, option, "a comma-separated list of names, or none"),
            [None] => [],
            var names => names,
        };

    private static TimeSpan? ReadTime(ParseResult arguments, Option<string?> option) => arguments.GetValue(option) switch
    {
        null => null,
        None => TimeSpan.Zero,
        var text => DurationOption.TryParse(text, out var time) && time.TotalMilliseconds >= 1
            ? time
            : throw Wrong(arguments, option, "a time such as 30s, 10m or 7d, or none"),
    };

    private static long? ReadSize(ParseResult arguments, Option<string?> option)
    {
        var text = arguments.GetValue(option);
        if (text is null or None)
        {
            return text is null ? null : 0;
        }

        return ByteSize.TryParse(text, out var bytes) && bytes > 0
            ? bytes
            : throw Wrong(arguments, option, "a size such as 65536, 500MB or 2GiB, or none");
    }

    private static UsageException Wrong(ParseResult arguments, Option<string?> option, string expected) =>
        new($"{option.Name} is '{arguments.GetValue(option)}'; it must be {expected}.");
}
