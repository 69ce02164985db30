using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.OpenApi;

/// <summary>Completes the schemas of the contract types with their XML documentation, and with the JSON types that their converters write.</summary>
internal sealed partial class SchemaDescriber : IOpenApiSchemaTransformer
{
    private readonly Dictionary<string, string> _summaries = ReadSummaries();

    /// <summary>Returns the name of an object's schema. All other schemas are inlined.</summary>
    public static string? NameOf(JsonTypeInfo type) => type.Kind == JsonTypeInfoKind.Object ? OpenApiOptions.CreateDefaultSchemaReferenceId(type) : null;

    public Task TransformAsync(OpenApiSchema schema, OpenApiSchemaTransformerContext context, CancellationToken cancellationToken)
    {
        var (declared, member) = (context.JsonTypeInfo.Type, context.JsonPropertyInfo?.AttributeProvider as MemberInfo);
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        schema.Default = null;

        // Request bodies are parsed strictly. Responses may get more members in a later release.
        schema.AdditionalPropertiesAllowed = !type.Name.EndsWith("Body", StringComparison.Ordinal);
        schema.Description = _summaries.GetValueOrDefault(context.JsonTypeInfo.Kind == JsonTypeInfoKind.Object
            ? $"T:{type.Namespace}.{type.Name}"
            : $"P:{member?.DeclaringType!.Namespace}.{member?.DeclaringType!.Name}.{member?.Name}");
        if (ContractJson.Options.Converters.Any(converter => converter.Type == type))
        {
            schema.Type = (type == typeof(Revision) ? JsonSchemaType.Integer : JsonSchemaType.String) | (type == declared ? 0 : JsonSchemaType.Null);
            schema.Format = type == typeof(Revision) ? "int64" : type == typeof(WallTime) ? "date-time" : null;
        }
        else if (context.JsonTypeInfo.Kind == JsonTypeInfoKind.Enumerable)
        {
            // The generator omits the items if their type has a converter. Once they exist, it passes them to this transformer.
            schema.Items ??= new OpenApiSchema();
        }
        else if (context.JsonTypeInfo.Kind == JsonTypeInfoKind.Dictionary)
        {
            // Without this, openapi-typescript generates a type that allows no member.
            schema.AdditionalProperties ??= new OpenApiSchema();
        }
        else if (member?.DeclaringType == typeof(ProblemAnswer) && member.Name == nameof(ProblemAnswer.Code))
        {
            schema.Enum = [.. ProblemTypes.All.Select(static problem => (JsonNode)problem.Code)];
        }

        return Task.CompletedTask;
    }

    // The compiler turns the <param> of a positional record into the <summary> of its property.
    private static Dictionary<string, string> ReadSummaries()
    {
        using var resource = typeof(SchemaDescriber).Assembly.GetManifestResourceStream("contract.xml")!;
        return XDocument.Load(resource).Descendants("summary").ToDictionary(
            static summary => summary.Parent!.Attribute("name")!.Value,
            static summary => Whitespace().Replace(string.Concat(summary.Nodes().Select(ToMarkdown)), " ").Trim());
    }

    private static string ToMarkdown(XNode node) => node switch
    {
        XText text => text.Value,
        XElement element => $"`{element.Attribute("cref")?.Value.Split('.')[^1] ?? element.Value}`",
        _ => "",
    };

    [GeneratedRegex(@"\s+")]
    private static partial Regex Whitespace();
}
