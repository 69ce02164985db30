using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Status;

/// <summary>The JSON context for <c>/v1/status</c>. Unknown members are ignored.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(DatacenterStatus))]
internal sealed partial class StatusJson : JsonSerializerContext;
