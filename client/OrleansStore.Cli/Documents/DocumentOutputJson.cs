using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Documents;

/// <summary>The JSON output of an import of documents. Scripts rely on the names.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(DocumentImportOutput))]
internal sealed partial class DocumentOutputJson : JsonSerializerContext;

internal sealed record DocumentImportOutput(long Imported, long Existing, long Refused);
