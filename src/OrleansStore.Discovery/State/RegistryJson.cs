using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Discovery.Model;

namespace OrleansStore.Discovery.State;

/// <summary>The stored form of nodes, instances and checks. The names of their properties are part of it.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RegistryNode)), JsonSerializable(typeof(ServiceInstance)), JsonSerializable(typeof(HealthCheck))]
internal sealed partial class RegistryJson : JsonSerializerContext
{
    public static byte[] Encode(RegistryItem item) => JsonSerializer.SerializeToUtf8Bytes(item, item.GetType(), Default);

    /// <exception cref="JsonException">The record is damaged.</exception>
    public static T Decode<T>(StoreRecord record)
        where T : RegistryItem
    {
        var item = JsonSerializer.Deserialize(record.Value.Span, typeof(T), Default) as RegistryItem ?? throw new JsonException("The record is null.");
        return (T)(item with { CreateRevision = record.CreateRevision, ModifyRevision = record.ModifyRevision });
    }

    /// <summary>Whether two items have the same stored form. Record equality would compare their collections by reference.</summary>
    public static bool AreEqual(RegistryItem? left, RegistryItem? right) =>
        ReferenceEquals(left, right) || (left is not null && right is not null && Encode(left).AsSpan().SequenceEqual(Encode(right)));
}
