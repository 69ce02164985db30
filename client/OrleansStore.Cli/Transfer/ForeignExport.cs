using System.Text;
using System.Text.Json;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Keys;
using OrleansStore.Client;

namespace OrleansStore.Cli.Transfer;

/// <summary>Reads the records of one export of Consul or etcd, and detects an export that is partial or ambiguous.</summary>
/// <remarks>It keeps every key in memory to find duplicates. Both products keep all their keys in memory too.</remarks>
/// <param name="format"><see cref="ImportFormat.Consul"/> or <see cref="ImportFormat.Etcd"/>.</param>
/// <param name="selected">The only Consul namespace that is imported; null for all.</param>
/// <param name="leasesEnd">The expiry of records that had a lease or a session; null to refuse them.</param>
internal sealed class ForeignExport(ImportFormat format, string? selected, WallTime? leasesEnd)
{
    private const string AllowPartial = "To import the file as it is, add --allow-partial.";

    // Revisions and versions belong to the store that exported the records, so they are ignored.
    private static readonly string[] Bookkeeping = ["create_revision", "mod_revision", "version", "createindex", "modifyindex", "lockindex"];

    // These members identify an export of this tool whose lines were put into an array, as `jq -s` does.
    private static readonly string[] OwnMembers = ["revision", "contentType", "keyBase64", "text", "keyspace", "expires"];

    private readonly Dictionary<StoreKey, string> _namespaces = [];
    private readonly SortedDictionary<string, long> _leftOut = new(StringComparer.Ordinal);
    private long _withoutValue;
    private bool _hasHeader;
    private bool _hasMore;
    private ulong? _count;

    /// <summary>The members that a record here cannot hold, and in how many records each was left out.</summary>
    public IReadOnlyDictionary<string, long> LeftOut => _leftOut;

    /// <summary>How many records have flags that were kept.</summary>
    public long WithFlags { get; private set; }

    /// <summary>Reads a record, and says whether its value could be plain text that happens to be valid base64.</summary>
    /// <exception cref="FormatException">The part is not a valid record. The message is a clause that gives the reason.</exception>
    /// <exception cref="ImportFileException">An earlier record has the same key, or the record has a lease without an end.</exception>
    public TransferRecord Parse(ReadOnlyMemory<byte> part, out bool mayBePlainText)
    {
        TextInput.RequireUtf8(part.Span);
        try
        {
            using var json = JsonDocument.Parse(part, TransferRecord.Strict);
            return json.RootElement.ValueKind != JsonValueKind.Object ? throw new FormatException("it is not a JSON object")
                : OwnMembers.Any(name => json.RootElement.TryGetProperty(name, out _)) ? TransferRecord.Parse(part, valuesAreText: false, out mayBePlainText)
                : Parse(json.RootElement, out mayBePlainText);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new FormatException($"it cannot be read ({e.Message})", e);
        }
    }

    /// <summary>Reads a top-level member of etcd's response other than the records.</summary>
    /// <exception cref="ImportFileException">The member is not one of etcd's, or has a wrong value.</exception>
    public void ReadMember(string name, JsonElement value)
    {
        switch (name)
        {
            case "header":
                _hasHeader = true;
                break;
            case "more" when value.ValueKind is JsonValueKind.True or JsonValueKind.False:
                _hasMore = value.GetBoolean();
                break;
            case "count" when JsonNumbers.TryRead(value, out var count):
                _count = count;
                break;
            default:
                throw new ImportFileException(
                    $"The member '{name}' is unknown, repeated or has the wrong type. An export of etcd has header, kvs, more and count, each once.");
        }
    }

    /// <summary>Checks that the file is a whole export. Called after its end.</summary>
    /// <exception cref="ImportFileException">The export is partial.</exception>
    public void RequireComplete(long records)
    {
        if (_hasMore || _count > (ulong)records)
        {
            var statement = _hasMore ? "\"more\":true" : $"\"count\":{_count}";
            throw new ImportFileException(
                $"The export of etcd is partial: it says {statement} and holds {records}{(_count is { } count ? $" of {count}" : "")} records. "
                + $"Export again without --limit and --count-only. {AllowPartial}");
        }

        if (records > 1 && _withoutValue == records)
        {
            throw new ImportFileException(
                $"None of the {records} records has a value, as in the output of etcdctl get --keys-only. Export again with values. {AllowPartial}");
        }

        if (format == ImportFormat.Etcd && records == 0 && !_hasHeader && _count is null)
        {
            throw new ImportFileException("The file has neither records nor the header of an export of etcd.");
        }
    }

    private TransferRecord Parse(JsonElement json, out bool mayBePlainText)
    {
        // Consul's export and its HTTP interface write the same names in different cases.
        var members = json.EnumerateObject().ToDictionary(static member => member.Name, static member => member.Value, StringComparer.OrdinalIgnoreCase);
        var key = !members.Remove("key", out var name) ? []
            : format == ImportFormat.Etcd ? Bytes("key", name)
            : Encoding.UTF8.GetBytes(name.GetString() ?? "");
        if (key.Length == 0)
        {
            throw new FormatException("it has no key");
        }

        // etcd omits an empty value. Consul always writes the member.
        var hasValue = members.Remove("value", out var value);
        var record = new TransferRecord(
            new StoreKey(NamespaceId.Default, key),
            hasValue ? Bytes("value", value) : format == ImportFormat.Etcd ? [] : throw new FormatException("it has no value"),
            ContentType: null) { IsForeign = true };

        // Consul writes flags for each record, and etcd's keys are base64 too.
        mayBePlainText = format == ImportFormat.Consul && !members.ContainsKey("flags") && value.ValueKind == JsonValueKind.String
            && TransferRecord.MayBePlainText(value.GetString()!, record.Value.Span);
        _withoutValue += hasValue ? 0 : 1;
        var space = NamespaceOf(members);
        return selected is null ? Accept(record, space, members)
            : space == selected ? Accept(record with { Source = space }, space, members)
            : record with { Source = space };
    }

    private TransferRecord Accept(TransferRecord record, string space, Dictionary<string, JsonElement> members)
    {
        if (!_namespaces.TryAdd(record.Key, space))
        {
            var (key, earlier) = (KeyText.Show(record.Key), _namespaces[record.Key]);
            throw new ImportFileException(earlier == space
                ? $"The key {key} appears twice, so the file is not a single export. Import each export on its own."
                : $"The key {key} appears in the Consul namespaces {earlier} and {space}, and one record would overwrite the other. "
                    + $"Import each namespace on its own, for example with --from {space} and a --namespace or --keyspace of its own.");
        }

        if (members.TryGetValue("flags", out var given) && JsonNumbers.TryRead(given, out var flags) && flags > 0)
        {
            members.Remove("flags");
            record = record with { Flags = flags };
            WithFlags++;
        }

        foreach (var owner in (string[])["lease", "session"])
        {
            record = members.Remove(owner, out var id) && !IsNothing(id) ? EndWithLease(record, id) : record;
        }

        foreach (var (name, value) in members)
        {
            var isPlace = name.ToLowerInvariant() is "namespace" or "partition";
            if (!Bookkeeping.Contains(name, StringComparer.OrdinalIgnoreCase) && !IsNothing(value) && !(isPlace && selected is not null))
            {
                _leftOut[name] = _leftOut.GetValueOrDefault(name) + 1;
            }
        }

        return record;
    }

    // The file has neither the lease nor its time to live.
    private TransferRecord EndWithLease(TransferRecord record, JsonElement id) =>
        JsonNumbers.TryRead(id, out var number) && LocalLease.IsLockKey(record.Key, (long)number) ? record with { IsLock = true }
        : leasesEnd is not null ? record with { ExpiresAt = leasesEnd }
        : throw new ImportFileException(
            $"The key {KeyText.Show(record.Key)} has a lease or a session, and the file does not say when that ends. "
            + "Give such keys a time to live with --lease-ttl, or copy them with `ostore mirror`.");

    /// <summary>Returns the Consul namespace of a record, as <c>PARTITION/NAMESPACE</c> outside of the default partition.</summary>
    private static string NamespaceOf(Dictionary<string, JsonElement> members)
    {
        var (partition, space) = (Name("partition"), Name("namespace"));
        return partition == StoreKeyspace.DefaultName ? space : $"{partition}/{space}";

        string Name(string member) =>
            members.TryGetValue(member, out var value) && value.GetString() is { Length: > 0 } name ? name : StoreKeyspace.DefaultName;
    }

    private static byte[] Bytes(string name, JsonElement value) => value.ValueKind == JsonValueKind.Null ? []
        : value.ValueKind == JsonValueKind.String && value.TryGetBytesFromBase64(out var bytes) ? bytes
        : throw new FormatException($"its {name} is not base64");

    private static bool IsNothing(JsonElement value) =>
        value.ValueKind is JsonValueKind.Null or JsonValueKind.False
        || (value.ValueKind == JsonValueKind.String && value.ValueEquals(""))
        || (JsonNumbers.TryRead(value, out var number) && number == 0);
}
