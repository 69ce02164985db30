using System.Text.Json.Serialization;
using OrleansStore.Service.Availability;

namespace OrleansStore.Service.Silos;

/// <summary>The answers that silos give each other. They are JSON, so that a later release can add fields.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true)]
[JsonSerializable(typeof(SiloLoad))]
[JsonSerializable(typeof(StopAdvice))]
internal sealed partial class SiloJson : JsonSerializerContext;
