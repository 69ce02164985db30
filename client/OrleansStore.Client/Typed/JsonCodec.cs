using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Writes and reads the values of one contract by the rules of typed values in the client's reference. Safe for concurrent use.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = GuardedReflection)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = GuardedReflection)]
internal sealed class JsonCodec
{
    private const string GuardedReflection = "Reflection is used only if IsReflectionEnabledByDefault, which trimming turns off.";

    private static readonly ConditionalWeakTable<JsonTypeInfo, JsonCodec> Codecs = [];

    private readonly JsonTypeInfo _writing;
    private readonly Lazy<JsonTypeInfo> _plain;
    private readonly Lazy<JsonTypeInfo>? _restoring;
    private readonly bool _readsBack;

    // The members that System.Text.Json writes and does not read, and those of them that may show state which nothing restores.
    private readonly List<JsonPropertyInfo> _unread = [];
    private readonly List<JsonPropertyInfo> _hidden = [];

    // The types in which a member was skipped.
    private readonly ConcurrentDictionary<Type, bool> _incomplete = new();

    /// <param name="type">The contract.</param>
    /// <param name="mayReflect">False to behave as in a trimmed program.</param>
    public JsonCodec(JsonTypeInfo type, bool mayReflect = true)
    {
        (_writing, _plain) = (type, new(type));

        // A type with its own converter has no members, and a contract that the caller has changed by hand would be lost if it were resolved again.
        if ((type.Kind == JsonTypeInfoKind.None && Nullable.GetUnderlyingType(type.Type) is null)
            || type.Options is not { IsReadOnly: true, TypeInfoResolver: { } resolver } options
            || !options.TryGetTypeInfo(type.Type, out var resolved) || resolved != type)
        {
            return;
        }

        var objects = ObjectsOf(type.Type, options, []).ToList();
        _plain = new(() => ForReading(resolver));
        _readsBack = !objects.Exists(IsOnlyForWriting) && !IsView(type);
        _unread = [.. objects.SelectMany(UnreadMembersOf)];
        _hidden = _unread;
        if (JsonSerializer.IsReflectionEnabledByDefault && mayReflect)
        {
            var contract = new RestoringContract(options, Skip);
            _restoring = new(() => ForReading(JsonTypeInfoResolver.Combine(resolver, new DefaultJsonTypeInfoResolver()).WithAddedModifier(contract.Apply)));
            _hidden = [.. objects.Where(MemberStorage.HasHiddenState).SelectMany(UnreadMembersOf)];
            _hidden.RemoveAll(static member => MemberStorage.Find(member.AttributeProvider) is not null);
        }
    }

    /// <summary>Whether a read may have dropped a stored member, which <see cref="KeepUnread"/> then has to keep.</summary>
    public bool MayDrop => _hidden.Count > 0 || !_incomplete.IsEmpty;

    public static JsonCodec Of(JsonTypeInfo type) => Codecs.GetValue(type, static contract => new JsonCodec(contract));

    public static bool IsOfFramework(Type type) => type.Namespace?.Split('.')[0] == nameof(System);

    public static List<JsonPropertyInfo> UnreadMembersOf(JsonTypeInfo type) =>
        [.. type.Properties.Where(static member => member is { Get: not null, Set: null, AssociatedParameter: null })];

    /// <exception cref="NotSupportedException">The value could not be read back.</exception>
    public byte[] Write(object? value, bool isChecked = true)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(value, _writing);
        if (!_readsBack || !isChecked)
        {
            return json;
        }

        JsonNode? copy;
        try
        {
            var read = Read(json);
            copy = _hidden.Count > 0 ? ToNode(read) : null;
        }
        catch (Exception error)
        {
            throw new NotSupportedException($"This {_writing.Type.Name} could not be read back, so nothing was written. {error.Message}", error);
        }

        if (copy is not null)
        {
            RefuseHiddenState(value, Parse(json), copy);
        }

        return json;
    }

    /// <summary>As <see cref="Write"/>, but with the default options it leaves out the public fields that cannot be stored.</summary>
    public byte[] WriteLeniently(object? value, bool isChecked = true)
    {
        try
        {
            return Write(value, isChecked);
        }
        catch (Exception) when (JsonSerializer.IsReflectionEnabledByDefault && _writing.Options == DefaultJson.Options)
        {
            // A fault that is not in a public field is thrown again here.
            DefaultJson.Lenient.MakeReadOnly();
            return Of(DefaultJson.Lenient.GetTypeInfo(_writing.Type)).Write(value, isChecked);
        }
    }

    public object? Read(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, (_restoring ?? _plain).Value);
        }
        catch (Exception error) when (_restoring is not null && _unread.Count > 0)
        {
            // If this fails too, the fault is not in a member without a setter.
            var value = JsonSerializer.Deserialize(json, _plain.Value);
            _unread.ForEach(member => Skip(member, error.Message));
            return value;
        }
    }

    /// <summary>Returns the JSON of an updated value, with the stored members that its read has dropped and that the update has left alone.</summary>
    /// <exception cref="NotSupportedException">Such a member is in a list whose elements cannot be matched.</exception>
    public byte[] KeepUnread(ReadOnlySpan<byte> stored, byte[] updated)
    {
        try
        {
            var (read, result) = (Parse(WriteLeniently(Read(stored), isChecked: false)), Parse(updated));
            var members = new DroppedMembers(_hidden.Concat(_unread.Where(member => _incomplete.ContainsKey(member.DeclaringType))), IsComputed);
            return members.Restore(Parse(stored), read, result) ? DroppedMembers.ToBytes(result!, _writing.Options) : updated;
        }
        catch (JsonException)
        {
            // A transaction may replace a value of another type, which has no members of this one.
            return updated;
        }
    }

    // A source-generated context in the mode Serialization describes neither members nor a constructor. No reader can name an anonymous type.
    private static bool IsOnlyForWriting(JsonTypeInfo type) => type.Type.Name.Contains("AnonymousType", StringComparison.Ordinal)
        || type is { Properties.Count: 0, CreateObject: null, ConstructorAttributeProvider: null, Type.IsAbstract: false };

    /// <summary>Whether a value is a collection that cannot be created, such as the result of <c>OrderBy</c>. Programs read it as a list.</summary>
    private static bool IsView(JsonTypeInfo type)
    {
        try
        {
            return type.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary
                && JsonSerializer.Deserialize(type.Kind == JsonTypeInfoKind.Enumerable ? "[]" : "{}", type) is null;
        }
        catch (Exception)
        {
            // The constructor of an application's collection can throw anything.
            return true;
        }
    }

    /// <summary>Returns the contracts of all objects that a value of a type can contain.</summary>
    private static IEnumerable<JsonTypeInfo> ObjectsOf(Type? type, JsonSerializerOptions options, HashSet<Type> seen)
    {
        if (type is null || !seen.Add(type) || !options.TryGetTypeInfo(type, out var contract))
        {
            return [];
        }

        var members = contract.Properties.Where(static member => member is { CustomConverter: null } and not { Get: null, Set: null });
        Type?[] inner =
        [
            Nullable.GetUnderlyingType(type) ?? contract.ElementType, .. members.Select(static member => member.PropertyType),
            .. contract.PolymorphismOptions?.DerivedTypes.Select(static derived => derived.DerivedType) ?? [],
        ];
        var objects = inner.SelectMany(each => ObjectsOf(each, options, seen));
        return contract.Kind == JsonTypeInfoKind.Object && Nullable.GetUnderlyingType(type) is null ? objects.Prepend(contract) : objects;
    }

    private JsonTypeInfo ForReading(IJsonTypeInfoResolver resolver)
    {
        try
        {
            return Resolve(ignoresCase: true);
        }
        catch (InvalidOperationException)
        {
            // The type has properties whose names differ only in case, so only exact names can tell them apart.
            return Resolve(ignoresCase: false);
        }

        JsonTypeInfo Resolve(bool ignoresCase)
        {
            var options = new JsonSerializerOptions(_writing.Options) { TypeInfoResolver = resolver, PropertyNameCaseInsensitive = ignoresCase };
            options.MakeReadOnly();
            return options.GetTypeInfo(_writing.Type);
        }
    }

    /// <summary>Compares a value with its copy, to tell members that are computed from stored ones from members that show hidden state.</summary>
    private void RefuseHiddenState(object? value, JsonNode? written, JsonNode copy)
    {
        // A member that depends on the time also differs between two writes of the same value.
        var members = new DroppedMembers(_hidden);
        var lost = members.Find(written, copy).ToList();
        var unstable = lost.Count == 0 ? [] : members.Find(written, ToNode(value)).Select(static each => each.Member).ToList();
        lost.RemoveAll(each => unstable.Contains(each.Member));
        foreach (var (member, json) in lost.Where(static each => each.Member is { CustomConverter: null, NumberHandling: null }))
        {
            try
            {
                json.Deserialize(_plain.Value.Options.GetTypeInfo(member.PropertyType));
            }
            catch (Exception error) when (error is NotSupportedException or InvalidOperationException or JsonException)
            {
                // No setter would help, as with pending events of an interface type.
                Skip(member, error.Message);
            }
        }

        // Beside a skipped member, the others may be computed from it.
        if (lost.Select(static each => each.Member).FirstOrDefault(member => !_incomplete.ContainsKey(member.DeclaringType)) is { } refused)
        {
            throw new NotSupportedException(
                $"{SkippedMembers.NameOf(refused)} would be stored, but cannot be read back. Nothing was written. Add a public setter, a constructor "
                + "parameter of the same name, [JsonInclude] on the field behind it, or [JsonIgnore].");
        }
    }

    /// <summary>Whether a hand-written getter shows a simple value that it lacks in an empty object. That value must come from the stored members.</summary>
    private bool IsComputed(JsonPropertyInfo member, JsonNode? read)
    {
        if (read is not JsonValue || member.AttributeProvider is not PropertyInfo { SetMethod: null, GetMethod: { } getter }
            || getter.IsDefined(typeof(CompilerGeneratedAttribute)))
        {
            return false;
        }

        try
        {
            var type = _writing.Options.GetTypeInfo(member.DeclaringType);
            return !JsonNode.DeepEquals(read, JsonSerializer.SerializeToNode(JsonSerializer.Deserialize("{}", type), type)![member.Name]);
        }
        catch (Exception)
        {
            // The type has no empty object. Keeping an outdated computed value is better than erasing state.
            return false;
        }
    }

    private void Skip(JsonPropertyInfo member, string reason)
    {
        _incomplete[member.DeclaringType] = true;
        SkippedMembers.Note(member, $"cannot be read back. {reason}");
    }

    private JsonNode? ToNode(object? value) => Parse(JsonSerializer.SerializeToUtf8Bytes(value, _writing));

    private JsonNode? Parse(ReadOnlySpan<byte> json) => JsonNode.Parse(
        json, documentOptions: new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, MaxDepth = _writing.Options.MaxDepth });
}
