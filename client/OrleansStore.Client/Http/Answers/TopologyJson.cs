using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansStore.Client.Http.Answers;

/// <summary>How answers about datacenters are read; members that this release does not know are left out.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(StoreTopology))]
internal sealed partial class TopologyJson : JsonSerializerContext;
