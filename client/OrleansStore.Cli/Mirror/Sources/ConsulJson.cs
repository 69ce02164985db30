using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Mirror.Sources;

/// <summary>The responses of Consul's HTTP API that the mirror uses.</summary>
[JsonSerializable(typeof(List<ConsulEntry>))]
[JsonSerializable(typeof(List<ConsulSession>))]
internal sealed partial class ConsulJson : JsonSerializerContext;

internal sealed record ConsulEntry(string? Key, byte[]? Value, ulong Flags, ulong ModifyIndex, string? Session);

internal sealed record ConsulSession(string? Behavior, [property: JsonPropertyName("TTL")] string? TimeToLive);
