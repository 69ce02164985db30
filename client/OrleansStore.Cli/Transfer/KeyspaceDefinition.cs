using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansStore.Client;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Transfer;

/// <summary>A keyspace in an export: everything that is needed to create it again. The JSON members are those of the HTTP interface.</summary>
/// <param name="Name">The name of the keyspace.</param>
internal sealed record KeyspaceDefinition(string Name)
{
    /// <summary>The number of buckets of a keyspace that was created without one, whether it grows or not.</summary>
    public const int UsualBuckets = 64;

    private const string Ring = "ring";
    private const string FollowCallers = "follow-callers";

    /// <summary>The keyspace <c>default</c>. Its buckets and their splits are settings of the store.</summary>
    public static KeyspaceDefinition Default { get; } = new(StoreKeyspace.DefaultName);

    /// <summary>The number of buckets, or null for the default. It is never the number in use, because released importers take 1 for one order.</summary>
    public int? Buckets { get; init; }

    /// <summary>The primary datacenter, <c>follow-callers</c>, or null if the ring spreads the leaders.</summary>
    public string? Primary { get; init; }

    public KeyspacePolicy Policy { get; init; } = new();

    /// <summary>Whether the keyspace had no records when the export began.</summary>
    public bool IsEmpty { get; init; }

    public bool IsDefault => Name == StoreKeyspace.DefaultName;

    public bool HasPolicy => Policy != Default.Policy;

    /// <summary>The datacenters that the definition names.</summary>
    public IEnumerable<string> Datacenters =>
        new[] { Primary == FollowCallers ? null : Primary, Policy.Witness }.OfType<string>()
            .Concat(Policy.Synchronous ?? []).Concat(Policy.Asynchronous ?? []).Distinct();

    public static KeyspaceDefinition Of(StoreKeyspace keyspace) => keyspace.Name == StoreKeyspace.DefaultName
        ? Default with { Policy = keyspace.Policy with { SplitBytes = null, MaxBuckets = null } }
        : new(keyspace.Name) { Buckets = keyspace.Buckets, Primary = keyspace.FollowsCallers ? FollowCallers : keyspace.Primary, Policy = keyspace.Policy };

    /// <summary>Converts an entry of a datacenter's status, which has the policy as text: <c>synchronous=dc1,dc2 default-ttl=30s</c>.</summary>
    /// <exception cref="FormatException">The policy has a setting that this release does not know.</exception>
    public static KeyspaceDefinition Of(KeyspaceHealthEntry view)
    {
        var buckets = view.Grows == true ? Math.Max(view.Buckets, UsualBuckets) : view.Buckets;
        var json = new JsonObject { ["name"] = view.Name, ["buckets"] = buckets, ["primary"] = view.FollowsCallers ? FollowCallers : view.Primary };
        foreach (var setting in view.Policy.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var (name, value) = setting.Split('=', 2) is [var left, var right] ? (left, right) : (setting, string.Empty);
            var member = string.Concat(name.Split('-').Select(static (word, i) => i == 0 ? word : CultureInfo.InvariantCulture.TextInfo.ToTitleCase(word)));
            json[member] = member switch
            {
                "synchronous" or "asynchronous" => new JsonArray([.. value.Split(',').Select(static each => (JsonNode)each)]),
                "historyBytes" or "quotaBytes" or "quotaRequests" or "fileCopies" or "inlineBytes" or "quotaFileBytes" or "splitBytes" or "maxBuckets" =>
                    (JsonNode)long.Parse(value, CultureInfo.InvariantCulture),
                "compression" => (JsonNode)(value != "off"),
                _ => (JsonNode)value,
            };
        }

        using var document = JsonDocument.Parse(json.ToJsonString());
        return Read(document.RootElement);
    }

    /// <exception cref="FormatException">A member is unknown or has a wrong value.</exception>
    /// <exception cref="InvalidOperationException">A member has the wrong JSON type.</exception>
    public static KeyspaceDefinition Read(JsonElement json)
    {
        var definition = new KeyspaceDefinition(string.Empty);
        foreach (var member in json.EnumerateObject())
        {
            definition = member.Name switch
            {
                "name" => definition with { Name = Text(member.Value) },
                "buckets" => definition with { Buckets = (int)JsonNumbers.Read(member.Value, int.MaxValue) },
                "primary" => definition with { Primary = Text(member.Value) is var primary and not Ring ? primary : null },
                "empty" => definition with { IsEmpty = member.Value.GetBoolean() },
                _ => definition with { Policy = ReadSetting(member, definition.Policy) },
            };
        }

        return definition.Name.Length > 0 ? definition : throw new FormatException("a keyspace has no name");
    }

    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("name"u8, Name);
        if (Buckets is { } buckets)
        {
            json.WriteNumber("buckets"u8, buckets);
            json.WriteString("primary"u8, Primary ?? Ring);
        }

        Policy.WriteTo(json);
        if (IsEmpty)
        {
            json.WriteBoolean("empty"u8, true);
        }

        json.WriteEndObject();
    }

    /// <summary>Returns the definition without the settings that name datacenters.</summary>
    public KeyspaceDefinition WithoutPlacement() => this with
    {
        Primary = Primary == FollowCallers ? Primary : null,
        Policy = Policy with { Synchronous = null, Asynchronous = null, Witness = null },
    };

    /// <summary>Describes the settings for a message.</summary>
    public string Describe() => Buckets is not null ? $"buckets={Buckets} primary={Primary ?? Ring} {Policy}".TrimEnd() : HasPolicy ? $"{Policy}" : "no policy";

    private static KeyspacePolicy ReadSetting(JsonProperty member, KeyspacePolicy policy) => member.Name switch
    {
        "synchronous" => policy with { Synchronous = [.. member.Value.EnumerateArray().Select(Text)] },
        "asynchronous" => policy with { Asynchronous = [.. member.Value.EnumerateArray().Select(Text)] },
        "witness" => policy with { Witness = Text(member.Value) },
        "acknowledge" when member.Value.ValueEquals("all-sync") => policy with { Acknowledge = Acknowledgement.AllSynchronous },
        "acknowledge" when member.Value.ValueEquals("quorum") => policy,
        "reads" when member.Value.ValueEquals("local") => policy with { Reads = ReadPolicy.Local },
        "reads" when member.Value.ValueEquals("leader") => policy,
        "defaultTtl" => policy with { DefaultTimeToLive = Duration(member.Value) },
        "history" => policy with { History = Duration(member.Value) },
        "historyBytes" => policy with { HistoryBytes = JsonNumbers.Read(member.Value) },
        "quotaBytes" => policy with { QuotaBytes = JsonNumbers.Read(member.Value) },
        "quotaRequests" => policy with { QuotaRequests = (int)JsonNumbers.Read(member.Value, int.MaxValue) },
        "fileCopies" => policy with { FileCopies = (int)JsonNumbers.Read(member.Value, int.MaxValue) },
        "inlineBytes" => policy with { InlineBytes = (int)JsonNumbers.Read(member.Value, int.MaxValue) },
        "compression" => policy with { Compression = member.Value.GetBoolean() ? null : false },
        "quotaFileBytes" => policy with { QuotaFileBytes = JsonNumbers.Read(member.Value) },
        "splitBytes" => policy with { SplitBytes = JsonNumbers.Read(member.Value) },
        "maxBuckets" => policy with { MaxBuckets = (int)JsonNumbers.Read(member.Value, int.MaxValue) },
        _ => throw new FormatException($"the keyspace setting {member} is not known"),
    };

    private static string Text(JsonElement json) => json.GetString() ?? throw new FormatException("a keyspace setting is null");

    private static TimeSpan Duration(JsonElement json) => DurationText.TryRead(Text(json), StoreLimits.MaxTimeToLive, out var length)
        ? length
        : throw new FormatException($"'{Text(json)}' is not a duration such as 30s or 10m.");
}
