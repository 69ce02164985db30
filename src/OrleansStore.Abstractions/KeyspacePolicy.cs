using System.Text.Json;

namespace OrleansStore;

/// <summary>Where the copies of a keyspace are, and what it keeps and allows. All of it can change while the store runs.</summary>
/// <remarks>In a change, null leaves a member as it is, and zero, an empty list or an empty text takes it back. In an answer, null means that the keyspace has the default.</remarks>
public sealed record KeyspacePolicy
{
    /// <summary>The longest <see cref="History"/>.</summary>
    public static readonly TimeSpan MaxHistory = TimeSpan.FromDays(30);

    /// <summary>The shortest <see cref="History"/>: watches and repeated transactions read from it.</summary>
    public static readonly TimeSpan MinHistory = TimeSpan.FromMinutes(1);

    /// <summary>The fewest <see cref="HistoryBytes"/>.</summary>
    public const long MinHistoryBytes = 64 * 1024;

    /// <summary>The most <see cref="HistoryBytes"/>.</summary>
    public const long MaxHistoryBytes = 1024 * 1024 * 1024;

    /// <summary>The datacenters that vote and hold all records; by default the ring chooses them. The name of a region stands for the datacenters that it has at the time of the change.</summary>
    public IReadOnlyList<string>? Synchronous { get; init; }

    /// <summary>The datacenters, or regions, that hold all records for reads nearby, and that no write waits for. Needs <see cref="Synchronous"/>.</summary>
    public IReadOnlyList<string>? Asynchronous { get; init; }

    /// <summary>The datacenter that votes and keeps only the latest writes. Needs two or more <see cref="Synchronous"/> ones.</summary>
    public string? Witness { get; init; }

    /// <summary>What a write waits for; by default a majority.</summary>
    public Acknowledgement? Acknowledge { get; init; }

    /// <summary>The time to live of records that are written without one and without a lease; whole milliseconds. Records that exist keep theirs.</summary>
    public TimeSpan? DefaultTimeToLive { get; init; }

    /// <summary>How long each bucket keeps changes for watches and reads of the past; 10 minutes by default.</summary>
    public TimeSpan? History { get; init; }

    /// <summary>How many bytes of changes each bucket keeps, in memory; 4 MiB by default. Goes before <see cref="History"/>.</summary>
    public long? HistoryBytes { get; init; }

    /// <summary>The size of all records from which on writes that add to it are refused. Writes of the last second may exceed it.</summary>
    public long? QuotaBytes { get; init; }

    /// <summary>How many reads, writes and pages each silo takes in a second; more are throttled.</summary>
    public int? QuotaRequests { get; init; }

    private string? AcknowledgeText => Acknowledge switch { null => null, Acknowledgement.Quorum => "quorum", _ => "all-sync" };

    /// <summary>Writes the members that are not null into an open JSON object, as the HTTP interface names them.</summary>
    public void WriteTo(Utf8JsonWriter writer)
    {
        ArgumentNullException.ThrowIfNull(writer);
        WriteList(writer, "synchronous", Synchronous);
        WriteList(writer, "asynchronous", Asynchronous);
        WriteText(writer, "witness", Witness);
        WriteText(writer, "acknowledge", AcknowledgeText);
        WriteText(writer, "defaultTtl", Format(DefaultTimeToLive));
        WriteText(writer, "history", Format(History));
        WriteNumber(writer, "historyBytes", HistoryBytes);
        WriteNumber(writer, "quotaBytes", QuotaBytes);
        WriteNumber(writer, "quotaRequests", QuotaRequests);
    }

    /// <inheritdoc/>
    public bool Equals(KeyspacePolicy? other) =>
        other is not null && AreEqual(Synchronous, other.Synchronous) && AreEqual(Asynchronous, other.Asynchronous)
        && (Witness, Acknowledge, DefaultTimeToLive, History, HistoryBytes, QuotaBytes, QuotaRequests)
        == (other.Witness, other.Acknowledge, other.DefaultTimeToLive, other.History, other.HistoryBytes, other.QuotaBytes, other.QuotaRequests);

    /// <summary>What it says, in a few words for a table; empty where it says nothing.</summary>
    public override string ToString()
    {
        (string Name, object? Value)[] members =
        [
            ("synchronous", Synchronous is null ? null : string.Join(',', Synchronous)), ("asynchronous", Asynchronous is null ? null : string.Join(',', Asynchronous)), ("witness", Witness),
            ("acknowledge", AcknowledgeText), ("default-ttl", Format(DefaultTimeToLive)), ("history", Format(History)), ("history-bytes", HistoryBytes),
            ("quota-bytes", QuotaBytes), ("quota-requests", QuotaRequests),
        ];
        return string.Join(' ', members.Where(static member => member.Value is not null).Select(static member => $"{member.Name}={member.Value}"));
    }

    /// <inheritdoc/>
    public override int GetHashCode() => (Synchronous?.Count ?? 0) ^ DefaultTimeToLive.GetHashCode() ^ QuotaBytes.GetHashCode();

    private static bool AreEqual(IReadOnlyList<string>? one, IReadOnlyList<string>? other) => one is null || other is null ? one == other : one.SequenceEqual(other);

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
