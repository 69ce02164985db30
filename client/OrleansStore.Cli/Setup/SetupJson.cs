using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Setup;

/// <summary>The result of <c>ostore init</c>: the new servers, the file with the administrator's variables, and the folder of the authorities.</summary>
internal sealed record InitOutput(IReadOnlyList<InitServerOutput> Servers, string Environment, string Authority);

internal sealed record InitServerOutput(string Name, string Datacenter, string Address, string Url, string Gateway, string Settings);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(InitOutput))]
[JsonSerializable(typeof(ServerPlan))]
[JsonSerializable(typeof(StoreDefaults))]
internal sealed partial class SetupJson : JsonSerializerContext;
