using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Client;

namespace OrleansStore.Cli.Access;

/// <summary>The JSON output of the access commands, apart from the bodies of the HTTP API.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, Converters = [typeof(ModeConverter)])]
[JsonSerializable(typeof(AccessStatus))]
[JsonSerializable(typeof(RootTokenOutput)), JsonSerializable(typeof(CanOutput)), JsonSerializable(typeof(DeletedOutput))]
internal sealed partial class AccessJson : JsonSerializerContext;

internal sealed class ModeConverter() : JsonStringEnumConverter<AccessMode>(JsonNamingPolicy.CamelCase);

/// <summary>A class, because the text of a record would include the token.</summary>
internal sealed class RootTokenOutput(string token, string file)
{
    public string Token => token;

    public string File => file;
}

internal sealed record CanOutput(string User, bool Allowed, string Mode);

internal sealed record DeletedOutput(string Deleted);
