using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;

namespace OrleansStore.Http.Tests.Support;

/// <summary>Checks JSON against the parts of JSON Schema that the generated document uses. A member that the schema does not list is a failure.</summary>
internal static class JsonSchemaAssert
{
    public static void Conforms(IOpenApiSchema schema, JsonNode? value)
    {
        if (schema is { Type: null, OneOf: null or [] })
        {
            // The schema allows any JSON.
            return;
        }

        var type = value?.GetValueKind() switch
        {
            null => JsonSchemaType.Null,
            JsonValueKind.Object => JsonSchemaType.Object,
            JsonValueKind.Array => JsonSchemaType.Array,
            JsonValueKind.String => JsonSchemaType.String,
            JsonValueKind.Number => value.ToJsonString().Contains('.') ? JsonSchemaType.Number : JsonSchemaType.Number | JsonSchemaType.Integer,
            _ => JsonSchemaType.Boolean,
        };
        schema = schema.OneOf?.FirstOrDefault(each => (each.Type & type) is > 0) ?? schema;
        Assert.True((schema.Type & type) is > 0, $"{value?.GetPath()} is {type}, but the schema allows {schema.Type}.");
        if (schema.Enum is { Count: > 0 } allowed)
        {
            Assert.Contains(allowed, each => JsonNode.DeepEquals(each, value));
        }

        foreach (var item in value as JsonArray ?? [])
        {
            Conforms(schema.Items!, item);
        }

        if (value is JsonObject members)
        {
            Assert.Empty((schema.Required ?? new HashSet<string>()).Except(members.Select(member => member.Key)));
            foreach (var (name, member) in members)
            {
                Conforms(Assert.Contains(name, schema.Properties!), member);
            }
        }
    }
}
