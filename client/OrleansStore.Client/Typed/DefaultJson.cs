using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>The options for callers that give none. Unlike those of System.Text.Json, they leave out no public state.</summary>
[RequiresUnreferencedCode(JsonReflection.Warning)]
[RequiresDynamicCode(JsonReflection.Warning)]
internal static class DefaultJson
{
    public static JsonSerializerOptions Options { get; } = new(JsonSerializerOptions.Default)
    {
        IncludeFields = true,
        TypeInfoResolver = JsonSerializerOptions.Default.TypeInfoResolver!.WithAddedModifier(Modify),
    };

    private static void Modify(JsonTypeInfo type)
    {
        foreach (var member in type.Properties.Where(member => IsNeedlessField(type, member)).ToList())
        {
            type.Properties.Remove(member);
        }

        if (type is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null, Type.IsSealed: false } && !JsonContracts.IsOfFramework(type.Type))
        {
            type.OnSerializing += value => CheckDerivedType(type, value.GetType());
        }
    }

    private static bool IsNeedlessField(JsonTypeInfo type, JsonPropertyInfo member) =>
        member.AttributeProvider is FieldInfo field && !field.IsDefined(typeof(JsonIncludeAttribute))
        && (field.FieldType.IsAssignableTo(typeof(Delegate))
            || type.Properties.Any(other => other.AttributeProvider is PropertyInfo && other.Name.Equals(member.Name, StringComparison.OrdinalIgnoreCase)));

    private static void CheckDerivedType(JsonTypeInfo declared, Type actual)
    {
        if (actual != declared.Type && Options.GetTypeInfo(actual).Properties.FirstOrDefault(IsLost) is { } lost)
        {
            throw new NotSupportedException(
                $"{JsonContracts.NameOf(lost)} would be lost, because the value is stored as a {declared.Type.Name}. Nothing was written. "
                + $"Add [JsonDerivedType] with a discriminator to {declared.Type.Name}, or [JsonIgnore] to the member.");
        }

        bool IsLost(JsonPropertyInfo member) =>
            member.Get is not null && declared.Properties.All(other => other.Name != member.Name) && MemberStorage.Find(member.AttributeProvider) is not null;
    }
}
