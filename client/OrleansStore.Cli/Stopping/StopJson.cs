using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Stopping;

/// <summary>The JSON context for <c>/health/ok-to-stop</c>. Unknown members are ignored.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(StopAnswer))]
internal sealed partial class StopJson : JsonSerializerContext;
