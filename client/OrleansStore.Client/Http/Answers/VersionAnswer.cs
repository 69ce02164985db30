using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Client.Http.Answers;

/// <summary>Parses a datacenter's report of the releases that run the store.</summary>
internal static class VersionAnswer
{
    /// <exception cref="FormatException">The response has the wrong format. Invalid JSON throws <see cref="JsonException"/>.</exception>
    public static StoreVersion Read(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        JsonFields.Open(ref reader);
        var version = new StoreVersion(string.Empty, 0, 0, []);
        while (JsonFields.Next(ref reader))
        {
            version = reader.GetString() switch
            {
                "datacenter" => version with { Datacenter = JsonFields.Text(ref reader) },
                "formatLevel" => version with { FormatLevel = (int)JsonFields.Number(ref reader, ushort.MaxValue) },
                "newestLevel" => version with { NewestLevel = (int)JsonFields.Number(ref reader, ushort.MaxValue) },
                "canGoBack" => version with { CanGoBack = Flag(ref reader) },
                "risesAt" => version with { RisesAt = JsonFields.TextOrNull(ref reader) is { } time ? JsonFields.ToTime(time) : null },
                "waitsFor" => version with { WaitsFor = JsonFields.TextOrNull(ref reader) },
                "datacenters" => version with { Datacenters = Datacenters(ref reader) },
                _ => Skip(ref reader, version),
            };
        }

        return version.FormatLevel > 0 && version.NewestLevel > 0 ? version : throw new FormatException("The answer names no feature levels.");
    }

    private static ImmutableArray<DatacenterVersion> Datacenters(ref Utf8JsonReader reader)
    {
        var datacenters = ImmutableArray.CreateBuilder<DatacenterVersion>();
        JsonFields.OpenArray(ref reader);
        for (JsonFields.Advance(ref reader); reader.TokenType == JsonTokenType.StartObject; JsonFields.Advance(ref reader))
        {
            datacenters.Add(Datacenter(ref reader));
        }

        return reader.TokenType == JsonTokenType.EndArray ? datacenters.ToImmutable() : throw JsonFields.Unexpected(ref reader);
    }

    private static DatacenterVersion Datacenter(ref Utf8JsonReader reader)
    {
        var datacenter = new DatacenterVersion(string.Empty, null, null, null);
        while (JsonFields.Next(ref reader))
        {
            datacenter = reader.GetString() switch
            {
                "name" => datacenter with { Name = JsonFields.Text(ref reader) },
                "release" => datacenter with { Release = JsonFields.TextOrNull(ref reader) },
                "knownLevel" => datacenter with { KnownLevel = LevelOrNull(ref reader) },
                "dataLevel" => datacenter with { DataLevel = LevelOrNull(ref reader) },
                _ => Skip(ref reader, datacenter),
            };
        }

        return datacenter;
    }

    private static T Skip<T>(ref Utf8JsonReader reader, T result)
    {
        JsonFields.Skip(ref reader);
        return result;
    }

    private static bool Flag(ref Utf8JsonReader reader)
    {
        JsonFields.Advance(ref reader);
        return reader.TokenType is JsonTokenType.True or JsonTokenType.False ? reader.GetBoolean() : throw JsonFields.Unexpected(ref reader);
    }

    private static int? LevelOrNull(ref Utf8JsonReader reader)
    {
        JsonFields.Advance(ref reader);
        return reader.TokenType == JsonTokenType.Null ? null
            : reader.TokenType == JsonTokenType.Number && reader.TryGetUInt16(out var level) ? level
            : throw JsonFields.Unexpected(ref reader);
    }
}
