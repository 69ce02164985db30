using System.Text.Json.Nodes;

namespace OrleansStore.Http.OpenApi;

/// <summary>Replaces each parameter and response that several operations have with a reference to one component.</summary>
internal static class SharedComponents
{
    public static void Extract(JsonNode document)
    {
        var operations = document["paths"]!.AsObject().SelectMany(static path => path.Value!.AsObject()).Select(static each => each.Value!).ToList();
        var parameters = operations.SelectMany(static operation => operation["parameters"]?.AsArray() ?? []);
        var responses = operations.SelectMany(static operation => operation["responses"]!.AsObject());
        Share(document, "parameters", parameters.Select(static parameter => ((string)parameter!["name"]!, parameter)));
        Share(document, "responses", responses.Select(static response => (response.Key, response.Value!)));
    }

    // A component is named after its parameter or status. Further ones of that name get a number, in the order of their frequency.
    private static void Share(JsonNode document, string section, IEnumerable<(string Name, JsonNode Node)> uses)
    {
        var components = new JsonObject();
        var repeated = uses.GroupBy(static use => (use.Name, Text: use.Node.ToJsonString()), static use => use.Node).Where(static same => same.Count() > 1);
        foreach (var variants in repeated.OrderByDescending(static same => same.Count()).GroupBy(static same => same.Key.Name).ToList())
        {
            foreach (var (index, same) in variants.Index())
            {
                var name = index == 0 ? variants.Key : $"{variants.Key}_{index + 1}";
                components.Add(name, same.First().DeepClone());
                foreach (var node in same)
                {
                    node.AsObject().Clear();
                    node["$ref"] = $"#/components/{section}/{name}";
                }
            }
        }

        document["components"]![section] = components;
    }
}
