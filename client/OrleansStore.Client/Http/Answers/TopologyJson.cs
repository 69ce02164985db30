using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Client.Http.Answers;

/// <summary>The JSON metadata of topology responses. Unknown members are ignored.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(StoreTopology))]
internal sealed partial class TopologyJson : JsonSerializerContext;
