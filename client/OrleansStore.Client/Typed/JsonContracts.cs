using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Derives contracts from a caller's options: one that reads a value back whole, and one that refuses a value for which that is impossible.</summary>
/// <remarks>A trimmed program cannot restore members without a public setter, so it refuses to write them unless they are constructor parameters.</remarks>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = GuardedReflection)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = GuardedReflection)]
internal sealed class JsonContracts
{
    private const string GuardedReflection = "Reflection is used only if IsReflectionEnabledByDefault, which trimming turns off.";

    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonContracts> Derived = [];

    private readonly JsonSerializerOptions _original;
    private readonly JsonSerializerOptions _checking;
    private readonly JsonSerializerOptions _exact;
    private readonly JsonSerializerOptions _insensitive;
    private volatile bool _hasChecks;

    private JsonContracts(JsonSerializerOptions options)
    {
        var resolver = options.TypeInfoResolver!;
        var reading = JsonSerializer.IsReflectionEnabledByDefault
            ? JsonTypeInfoResolver.Combine(resolver, new DefaultJsonTypeInfoResolver()).WithAddedModifier(type => RestoringContract.Apply(type, options))
            : resolver;
        _original = options;
        _checking = Freeze(new(options) { TypeInfoResolver = resolver.WithAddedModifier(AddCheck) });
        _exact = Freeze(new(options) { TypeInfoResolver = reading });
        _insensitive = Freeze(new(_exact) { PropertyNameCaseInsensitive = true });
    }

    /// <summary>Returns null for a type with its own converter, and for a contract that the caller has built or changed by hand.</summary>
    public static JsonContracts? Of(JsonTypeInfo type) =>
        (type.Kind != JsonTypeInfoKind.None || Nullable.GetUnderlyingType(type.Type) is not null)
        && type.Options is { IsReadOnly: true, TypeInfoResolver: not null } options
        && options.TryGetTypeInfo(type.Type, out var resolved) && resolved == type
            ? Derived.GetValue(options, static original => new JsonContracts(original))
            : null;

    public static bool IsOfFramework(Type type) => type.Namespace?.Split('.')[0] == nameof(System);

    public static string NameOf(JsonPropertyInfo member) => $"{member.DeclaringType.Name}.{(member.AttributeProvider as MemberInfo)?.Name ?? member.Name}";

    /// <summary>Returns the members that System.Text.Json writes, but neither sets nor passes to a constructor.</summary>
    public static List<JsonPropertyInfo> UnreadMembersOf(JsonTypeInfo type) =>
        [.. type.Properties.Where(static member => member is { Get: not null, Set: null, AssociatedParameter: null })];

    public JsonTypeInfo ForWriting(Type type)
    {
        // Resolving the type adds its checks. Without any, the original contract keeps the fast path of a source-generated context.
        var checking = _checking.GetTypeInfo(type);
        return _hasChecks && checking is not { Kind: JsonTypeInfoKind.Object, Properties.Count: 0, PolymorphismOptions: null }
            ? checking
            : _original.GetTypeInfo(type);
    }

    public JsonTypeInfo ForReading(Type type)
    {
        try
        {
            return _insensitive.GetTypeInfo(type);
        }
        catch (InvalidOperationException)
        {
            // The type has properties whose names differ only in case, so only exact names can tell them apart.
            return _exact.GetTypeInfo(type);
        }
    }

    private static JsonSerializerOptions Freeze(JsonSerializerOptions options)
    {
        options.MakeReadOnly();
        return options;
    }

    private static bool HasHiddenState(JsonTypeInfo type) => MemberStorage.FieldsOf(type.Type)
        .Except(type.Properties.Select(static member => MemberStorage.FieldOf(member.AttributeProvider)))
        .Any(static field => !field!.FieldType.IsAssignableTo(typeof(Delegate)));

    private static bool Differ(JsonElement left, JsonElement right, string name) =>
        left.TryGetProperty(name, out var expected) && !(right.TryGetProperty(name, out var actual) && JsonElement.DeepEquals(expected, actual));

    private void AddCheck(JsonTypeInfo type)
    {
        // A type without a usable constructor loses nothing silently, because reading it fails. A program may only write it.
        var suspects = type.CreateObject is null && type.ConstructorAttributeProvider is null ? [] : UnreadMembersOf(type);
        if (JsonSerializer.IsReflectionEnabledByDefault)
        {
            suspects.RemoveAll(member => MemberStorage.Find(member.AttributeProvider) is not null || !HasHiddenState(type));
        }

        if (suspects.Count > 0)
        {
            _hasChecks = true;
            type.OnSerialized += value => Check(value, _original.GetTypeInfo(type.Type), suspects);
        }
    }

    /// <summary>Reads a value back, to tell members that are computed from stored ones from members that show hidden state.</summary>
    private void Check(object value, JsonTypeInfo type, List<JsonPropertyInfo> suspects)
    {
        var written = JsonSerializer.SerializeToElement(value, type);
        JsonElement copy;
        try
        {
            copy = JsonSerializer.SerializeToElement(written.Deserialize(ForReading(type.Type)), type);
        }
        catch (Exception error)
        {
            throw Refusal(suspects, error);
        }

        // A member that depends on the time also differs between two writes of the same value.
        var lost = suspects.FindAll(each => Differ(written, copy, each.Name) && !Differ(written, JsonSerializer.SerializeToElement(value, type), each.Name));
        if (lost.Count > 0)
        {
            throw Refusal(lost, cause: null);
        }

        static NotSupportedException Refusal(List<JsonPropertyInfo> members, Exception? cause) => new(
            $"{string.Join(", ", members.Select(NameOf))} would be stored, but cannot be read back. Nothing was written. "
            + "Add a public setter, a constructor parameter of the same name, or [JsonIgnore].", cause);
    }
}
