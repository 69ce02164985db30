using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.Serialization;

namespace OrleansStore.Integration.Deployment;

/// <summary>Reads YAML documents as JSON, in which all scalars are strings.</summary>
internal static class Yaml
{
    public static List<JsonNode> Parse(string text)
    {
        var parser = new MergingParser(new Parser(new StringReader(text)));
        var deserializer = new DeserializerBuilder().Build();
        List<JsonNode> documents = [];
        parser.Consume<StreamStart>();
        while (parser.Accept<DocumentStart>(out _))
        {
            documents.Add(ToJson(deserializer.Deserialize(parser))!);
        }

        return documents;
    }

    /// <summary>Follows a path such as <c>spec.containers.0.name</c>.</summary>
    public static JsonNode At(this JsonNode node, string path) =>
        path.Split('.').Aggregate(node, (parent, step) => (int.TryParse(step, out var index) ? parent[index] : parent[step])
            ?? throw new KeyNotFoundException($"{parent.GetPath()} has no {step}."));

    public static string Text(this JsonNode node, string path) => node.At(path).ToString();

    public static IEnumerable<JsonNode> Items(this JsonNode node, string path) => node.At(path).AsArray().OfType<JsonNode>();

    private static JsonNode? ToJson(object? value) => value switch
    {
        Dictionary<object, object?> map => new JsonObject(map.Select(entry => KeyValuePair.Create((string)entry.Key, ToJson(entry.Value)))),
        List<object?> list => new JsonArray([.. list.Select(ToJson)]),
        _ => (string?)value,
    };
}
