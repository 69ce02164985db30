using System.Collections.Immutable;
using System.Text.Json;
using OrleansStore.Http.Targets;
using OrleansStore.Http.Transactions;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Keyspaces;

/// <summary>The JSON form of keyspaces and their policies. In a request, a missing member keeps its value, and null resets it.</summary>
internal static class KeyspaceJson
{
    private const int MaxNames = 64;

    private static readonly string[] Names =
    [
        "buckets", "primary", "synchronous", "asynchronous", "witness", "acknowledge",
        "defaultTtl", "history", "historyBytes", "quotaBytes", "quotaRequests"
    ];

    /// <exception cref="MalformedJsonException">The body is not a valid keyspace policy.</exception>
    public static KeyspaceWish Read(KeyspaceWish wish, ReadOnlySpan<byte> body)
    {
        if (body.IsEmpty)
        {
            return wish;
        }

        var json = new StrictJson(body);
        var seen = json.StartObject();
        while (json.TryReadName(seen, Names, out var name))
        {
            wish = name switch
            {
                "buckets" => wish with
                {
                    Buckets = json.ReadNumber() is <= int.MaxValue and var count ? (int)count : throw json.Error("There cannot be so many buckets.")
                },
                "primary" => wish with { Primary = json.ReadText() },
                _ => wish with { Policy = Read(ref json, name, wish.Policy) },
            };
        }

        json.End();
        return wish;
    }

    public static void Write(Utf8JsonWriter writer, KeyspaceStatus keyspace, KeyspaceUsage? usage = null)
    {
        writer.WriteStartObject();
        WriteMembers(writer, keyspace);
        keyspace.Policy.WriteTo(writer);
        if (usage is var (bytes, records))
        {
            writer.WriteNumber("bytes"u8, bytes);
            writer.WriteNumber("records"u8, records);
        }

        writer.WriteEndObject();
    }

    /// <summary>Writes the <c>keyspaces</c> member of the status, if there are any keyspaces.</summary>
    public static void WriteHealth(Utf8JsonWriter writer, ImmutableArray<KeyspaceHealth> keyspaces)
    {
        if (keyspaces.IsEmpty)
        {
            return;
        }

        writer.WriteStartArray("keyspaces"u8);
        foreach (var (keyspace, led, withoutMajority, unreachable) in keyspaces)
        {
            writer.WriteStartObject();
            WriteMembers(writer, keyspace);
            writer.WriteString("policy"u8, keyspace.Policy.ToString());
            writer.WriteNumber("led"u8, led);
            writer.WriteNumber("withoutMajority"u8, withoutMajority);
            writer.WriteStartArray("unreachable"u8);
            foreach (var name in unreachable)
            {
                writer.WriteStringValue(name);
            }

            writer.WriteEndArray();
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static void WriteMembers(Utf8JsonWriter writer, KeyspaceStatus keyspace)
    {
        writer.WriteString("name"u8, keyspace.Name);
        writer.WriteNumber("id"u8, keyspace.Id.Value);
        writer.WriteNumber("buckets"u8, keyspace.Buckets);
        writer.WriteString("primary"u8, keyspace.Primary ?? KeyspaceWish.Ring);
        writer.WriteString("state"u8, keyspace.IsDeleting ? "deleting"u8 : "active"u8);
        if (keyspace.FollowsCallers)
        {
            writer.WriteBoolean("followsCallers"u8, true);
        }
    }

    private static KeyspacePolicy Read(ref StrictJson json, string name, KeyspacePolicy policy)
    {
        var isNull = json.TokenType == JsonTokenType.Null;
        return name switch
        {
            "synchronous" => policy with { Synchronous = isNull ? [] : ReadNames(ref json) },
            "asynchronous" => policy with { Asynchronous = isNull ? [] : ReadNames(ref json) },
            "witness" => policy with { Witness = isNull ? string.Empty : json.ReadText() },
            "acknowledge" => policy with { Acknowledge = isNull ? Acknowledgement.Quorum : ReadAcknowledgement(ref json) },
            "defaultTtl" => policy with { DefaultTimeToLive = isNull ? TimeSpan.Zero : ReadLength(ref json) },
            "history" => policy with { History = isNull ? TimeSpan.Zero : ReadLength(ref json) },
            "historyBytes" => policy with { HistoryBytes = isNull ? 0 : ReadLimit(ref json, long.MaxValue) },
            "quotaBytes" => policy with { QuotaBytes = isNull ? 0 : ReadLimit(ref json, long.MaxValue) },
            _ => policy with { QuotaRequests = isNull ? 0 : (int)ReadLimit(ref json, int.MaxValue) },
        };
    }

    private static List<string> ReadNames(ref StrictJson json)
    {
        List<string> names = [];
        json.StartArray();
        while (json.TryReadElement(names.Count, MaxNames))
        {
            names.Add(json.ReadText());
        }

        return names;
    }

    private static Acknowledgement ReadAcknowledgement(ref StrictJson json) => json.ReadText() switch
    {
        "quorum" => Acknowledgement.Quorum,
        "all-sync" => Acknowledgement.AllSynchronous,
        _ => throw json.Error("quorum or all-sync is expected."),
    };

    private static TimeSpan ReadLength(ref StrictJson json) =>
        DurationText.TryRead(json.ReadText(), StoreLimits.MaxTimeToLive, out var length)
            ? length
            : throw json.Error("A time is expected, as 30s, 10m, 24h or 7d; or null for the default.");

    // Zero is refused because it is ambiguous: it could mean "nothing" or "no limit".
    private static long ReadLimit(ref StrictJson json, long max) =>
        json.ReadNumber() is var number and > 0 && number <= (ulong)max
            ? (long)number
            : throw json.Error($"A number from 1 to {max} is expected; or null for the default.");
}
