using System.Text.Json;

namespace OrleansStore;

/// <summary>The replica placement, retention and quotas of a keyspace. All settings can be changed while the store runs.</summary>
/// <remarks>
/// In an update, null leaves a setting unchanged, and zero, an empty list or an empty string resets it. In a response, null means that the keyspace uses the
/// default.
/// </remarks>
public sealed record KeyspacePolicy
{
    /// <summary>The longest <see cref="History"/>.</summary>
    public static readonly TimeSpan MaxHistory = TimeSpan.FromDays(30);

    /// <summary>The shortest <see cref="History"/>: watches and repeated transactions read from it.</summary>
    public static readonly TimeSpan MinHistory = TimeSpan.FromMinutes(1);

    /// <summary>The minimum of <see cref="HistoryBytes"/>.</summary>
    public const long MinHistoryBytes = 64 * 1024;

    /// <summary>The maximum of <see cref="HistoryBytes"/>.</summary>
    public const long MaxHistoryBytes = 1024 * 1024 * 1024;

    /// <summary>The maximum of <see cref="FileCopies"/>.</summary>
    public const int MaxFileCopies = 9;

    /// <summary>The default of <see cref="InlineBytes"/>.</summary>
    public const int DefaultInlineBytes = 4 * 1024;

    /// <summary>The maximum of <see cref="InlineBytes"/>.</summary>
    public const int MaxInlineBytes = 64 * 1024;

    /// <summary>
    /// The datacenters that vote and hold all records; by default the ring chooses them. The name of a region stands for the datacenters that it has at the
    /// time of the change.
    /// </summary>
    public IReadOnlyList<string>? Synchronous { get; init; }

    /// <summary>The datacenters, or regions, that hold all records for reads nearby, and that no write waits for. Needs <see cref="Synchronous"/>.</summary>
    public IReadOnlyList<string>? Asynchronous { get; init; }

    /// <summary>The datacenter that votes and keeps only the latest writes. Needs two or more <see cref="Synchronous"/> ones.</summary>
    public string? Witness { get; init; }

    /// <summary>The replicas that a write waits for; by default a majority.</summary>
    public Acknowledgement? Acknowledge { get; init; }

    /// <summary>The replicas that serve linearizable reads by themselves; by default only the leader.</summary>
    public ReadPolicy? Reads { get; init; }

    /// <summary>The time to live of records that are written without one and without a lease; whole milliseconds. Records that exist keep theirs.</summary>
    public TimeSpan? DefaultTimeToLive { get; init; }

    /// <summary>How long each bucket keeps changes for watches and reads of the past; 10 minutes by default.</summary>
    public TimeSpan? History { get; init; }

    /// <summary>How many bytes of changes each bucket keeps; 4 MiB by default. This limit takes precedence over <see cref="History"/>.</summary>
    public long? HistoryBytes { get; init; }

    /// <summary>The total size of records at which writes that add data are refused. Writes of the last second may exceed it.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>How many reads, writes and scan pages each silo accepts per second. Further requests are throttled.</summary>
    public int? QuotaRequests { get; init; }

    /// <summary>How many copies each block of a file has; by default as many as there are synchronous datacenters.</summary>
    public int? FileCopies { get; init; }

    /// <summary>The size up to which a file is kept in one record with its name, and not in blocks; 4 KiB by default.</summary>
    public int? InlineBytes { get; init; }

    /// <summary>Whether new blocks of files and tables are compressed; true by default.</summary>
    public bool? Compression { get; init; }

    /// <summary>The total size of files at which writes that add to it are refused. Writes of the last second may exceed it.</summary>
    public long? QuotaFileBytes { get; init; }

    /// <summary>
    /// The keyspace doubles its buckets when most of them exceed this size, which is at least 64 KiB. Zero turns that off. A new keyspace starts with 1 GiB,
    /// and a response has null both for that size and for off.
    /// </summary>
    public long? SplitBytes { get; init; }

    /// <summary>The number of buckets up to which the keyspace doubles by itself, a power of two; 2,048 by default.</summary>
    public int? MaxBuckets { get; init; }

    private string? AcknowledgeText => Acknowledge switch { null => null, Acknowledgement.Quorum => "quorum", _ => "all-sync" };

    private string? ReadsText => Reads switch { null => null, ReadPolicy.Local => "local", _ => "leader" };

    /// <summary>Writes the members that are not null into an open JSON object, as the HTTP interface names them.</summary>
    public void WriteTo(Utf8JsonWriter writer)
    {
        ArgumentNullException.ThrowIfNull(writer);
        WriteList(writer, "synchronous", Synchronous);
        WriteList(writer, "asynchronous", Asynchronous);
        WriteText(writer, "witness", Witness);
        WriteText(writer, "acknowledge", AcknowledgeText);
        WriteText(writer, "reads", ReadsText);
        WriteText(writer, "defaultTtl", Format(DefaultTimeToLive));
        WriteText(writer, "history", Format(History));
        WriteNumber(writer, "historyBytes", HistoryBytes);
        WriteNumber(writer, "quotaBytes", QuotaBytes);
        WriteNumber(writer, "quotaRequests", QuotaRequests);
        WriteNumber(writer, "fileCopies", FileCopies);
        WriteNumber(writer, "inlineBytes", InlineBytes);
        if (Compression is { } compresses)
        {
            writer.WriteBoolean("compression", compresses);
        }

        WriteNumber(writer, "quotaFileBytes", QuotaFileBytes);
        WriteNumber(writer, "splitBytes", SplitBytes);
        WriteNumber(writer, "maxBuckets", MaxBuckets);
    }

    /// <inheritdoc/>
    public bool Equals(KeyspacePolicy? other) =>
        other is not null && AreEqual(Synchronous, other.Synchronous) && AreEqual(Asynchronous, other.Asynchronous)
        && (Witness, Acknowledge, DefaultTimeToLive, History, HistoryBytes, QuotaBytes, QuotaRequests)
        == (other.Witness, other.Acknowledge, other.DefaultTimeToLive, other.History, other.HistoryBytes, other.QuotaBytes, other.QuotaRequests)
        && (FileCopies, InlineBytes, Compression, QuotaFileBytes) == (other.FileCopies, other.InlineBytes, other.Compression, other.QuotaFileBytes)
        && (SplitBytes, MaxBuckets, Reads) == (other.SplitBytes, other.MaxBuckets, other.Reads);

    /// <summary>Returns the settings in a short form for a table; empty if none is set.</summary>
    public override string ToString()
    {
        (string Name, object? Value)[] members =
        [
            ("synchronous", Synchronous is null ? null : string.Join(',', Synchronous)),
            ("asynchronous", Asynchronous is null ? null : string.Join(',', Asynchronous)), ("witness", Witness),
            ("acknowledge", AcknowledgeText), ("reads", ReadsText),
            ("default-ttl", Format(DefaultTimeToLive)), ("history", Format(History)), ("history-bytes", HistoryBytes),
            ("quota-bytes", QuotaBytes), ("quota-requests", QuotaRequests), ("file-copies", FileCopies), ("inline-bytes", InlineBytes),
            ("compression", Compression switch { null => null, true => "on", false => "off" }), ("quota-file-bytes", QuotaFileBytes),
            ("split-bytes", SplitBytes), ("max-buckets", MaxBuckets),
        ];
        return string.Join(' ', members.Where(static member => member.Value is not null).Select(static member => $"{member.Name}={member.Value}"));
    }

    /// <inheritdoc/>
    public override int GetHashCode() => (Synchronous?.Count ?? 0) ^ DefaultTimeToLive.GetHashCode() ^ QuotaBytes.GetHashCode();

    private static bool AreEqual(IReadOnlyList<string>? one, IReadOnlyList<string>? other) =>
        one is null || other is null ? one == other : one.SequenceEqual(other);

    private static string? Format(TimeSpan? time) => time is not { } length ? null : length == TimeSpan.Zero ? string.Empty : Durations.Format(length);

    private static void WriteList(Utf8JsonWriter writer, string name, IReadOnlyList<string>? list)
    {
        if (list is not null)
        {
            writer.WriteStartArray(name);
            foreach (var each in list)
            {
                writer.WriteStringValue(each);
            }

            writer.WriteEndArray();
        }
    }

    private static void WriteText(Utf8JsonWriter writer, string name, string? text)
    {
        if (text is not null)
        {
            writer.WriteString(name, text.Length == 0 ? null : text);
        }
    }

    private static void WriteNumber(Utf8JsonWriter writer, string name, long? number)
    {
        if (number == 0)
        {
            writer.WriteNull(name);
        }
        else if (number is { } value)
        {
            writer.WriteNumber(name, value);
        }
    }
}
