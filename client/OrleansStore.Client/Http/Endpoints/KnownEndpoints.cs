using System.Collections.Immutable;
using System.Text.Json;

namespace OrleansStore.Client.Http.Endpoints;

/// <summary>The client addresses of a store, as one datacenter reports them.</summary>
/// <param name="Store">The id of the store.</param>
/// <param name="Datacenter">The datacenter that has answered.</param>
/// <param name="Endpoints">The addresses by the names of their datacenters.</param>
internal sealed record KnownEndpoints(string Store, string Datacenter, ImmutableArray<(string Datacenter, string Address)> Endpoints)
{
    /// <summary>Reads an answer.</summary>
    /// <returns>Null if the response is invalid.</returns>
    public static KnownEndpoints? TryRead(ReadOnlyMemory<byte> json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            var root = document.RootElement;
            return new KnownEndpoints(
                Text(root, "store"),
                Text(root, "datacenter"),
                [.. root.GetProperty("endpoints").EnumerateArray().Select(static each => (Text(each, "datacenter"), Text(each, "address")))]);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return null;
        }

        static string Text(JsonElement element, string name) => element.GetProperty(name).GetString() ?? throw new JsonException();
    }
}
