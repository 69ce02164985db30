using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>The options for callers that give none. Unlike those of System.Text.Json, they leave out no public state without a warning.</summary>
[RequiresUnreferencedCode(JsonReflection.Warning)]
[RequiresDynamicCode(JsonReflection.Warning)]
internal static class DefaultJson
{
    private static readonly JsonSerializerOptions AllFields = new(JsonSerializerOptions.Default) { IncludeFields = true };

    public static JsonSerializerOptions Options { get; } = new(AllFields) { TypeInfoResolver = AllFields.TypeInfoResolver!.WithAddedModifier(Modify) };

    /// <summary>The options for a value that <see cref="Options"/> cannot store. They try each field by itself, and leave out those that fail.</summary>
    public static JsonSerializerOptions Lenient { get; } = new(Options) { TypeInfoResolver = Options.TypeInfoResolver!.WithAddedModifier(TryEachField) };

    private static List<JsonPropertyInfo> PublicFieldsOf(JsonTypeInfo type) =>
        [.. type.Properties.Where(static member => member is { AttributeProvider: FieldInfo field, Get: not null, AssociatedParameter: null }
            && !field.IsDefined(typeof(JsonIncludeAttribute)))];

    private static void Modify(JsonTypeInfo type)
    {
        foreach (var field in PublicFieldsOf(type).Where(field => IsNeedless(type, field) || !Succeeds(field, () => RequireData(field.PropertyType))))
        {
            type.Properties.Remove(field);
        }

        if (type is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null, Type.IsSealed: false } && !JsonCodec.IsOfFramework(type.Type))
        {
            type.OnSerializing += value => NoteDerivedMembers(type, value.GetType());
        }
    }

    private static bool IsNeedless(JsonTypeInfo type, JsonPropertyInfo field) => field.PropertyType.IsAssignableTo(typeof(Delegate))
        || type.Properties.Any(other => other.AttributeProvider is PropertyInfo && other.Name.Equals(field.Name, StringComparison.OrdinalIgnoreCase));

    // Writing a task would wait for its result.
    private static JsonTypeInfo RequireData(Type type) => type.Namespace?.StartsWith("System.Threading", StringComparison.Ordinal) != true
        && AllFields.GetTypeInfo(type) is var contract and not { Kind: JsonTypeInfoKind.Object, Type.IsAbstract: true, PolymorphismOptions: null }
            ? contract
            : throw new NotSupportedException($"A {type.Name} cannot be created from JSON.");

    private static void TryEachField(JsonTypeInfo type) => PublicFieldsOf(type).ForEach(field =>
        field.ShouldSerialize = (_, value) => Succeeds(field, () => JsonCodec.Of(Options.GetTypeInfo(field.PropertyType)).Write(value)));

    private static bool Succeeds(JsonPropertyInfo field, Func<object> attempt)
    {
        try
        {
            return attempt() is not null;
        }
        catch (Exception error)
        {
            // The getters of an application can throw anything.
            SkippedMembers.Note(field, $"cannot be stored. {error.Message}");
            return false;
        }
    }

    private static void NoteDerivedMembers(JsonTypeInfo declared, Type actual)
    {
        const BindingFlags Public = BindingFlags.Instance | BindingFlags.Public;
        var members = actual == declared.Type ? [] : actual.GetProperties(Public).Concat<MemberInfo>(actual.GetFields(Public));
        if (members.FirstOrDefault(IsLost) is { } lost)
        {
            SkippedMembers.Note(actual, lost.Name, $"is stored as a {declared.Type.Name}, which lacks [JsonDerivedType] with a discriminator.");
        }

        bool IsLost(MemberInfo member) =>
            declared.Type.GetMember(member.Name).Length == 0 && !member.IsDefined(typeof(JsonIgnoreAttribute)) && MemberStorage.Find(member) is not null;
    }
}
