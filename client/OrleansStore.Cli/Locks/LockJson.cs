using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Locks;

/// <summary>The JSON output of <c>locks</c> and <c>elect --listen</c>. Scripts rely on the names. Members that are null are omitted.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LockOutput))]
internal sealed partial class LockJson : JsonSerializerContext;

internal sealed record LockOutput(string Name, ulong? Fence, string? Value, DateTimeOffset? Since, int? Holders = null, int? Waiters = null);
