using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Encryption;

/// <summary>The result of <c>ostore encryption new-key</c>.</summary>
internal sealed record NewKeyOutput(string File, string MasterKey);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(NewKeyOutput))]
internal sealed partial class EncryptionJson : JsonSerializerContext;
