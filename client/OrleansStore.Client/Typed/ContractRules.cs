using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Changes the contracts of one type and of all types within it, where System.Text.Json would lose state without an error.</summary>
/// <param name="reflects">False in a trimmed program, which cannot reach private members.</param>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = JsonReflection.Guarded)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The framework's stacks are used only if the serializer itself fills them.")]
internal sealed class ContractRules(bool reflects)
{
    /// <summary>The contracts for reading.</summary>
    public ConcurrentQueue<JsonTypeInfo> Contracts { get; } = [];

    /// <summary>The members that no read restores, and that may show a private field instead of being computed from stored members.</summary>
    public ConcurrentQueue<JsonPropertyInfo> Suspects { get; } = [];

    /// <summary>Whether a contract for writing may omit a member that a read would give another value.</summary>
    public bool OmitsAtRisk { get; private set; }

    public static bool OnlyWrites(JsonTypeInfo type) => type.ElementType is { } element && element != type.Type
        ? type.Options.TryGetTypeInfo(element, out var inner) && OnlyWrites(inner)
        : type is { OriginatingResolver: JsonSerializerContext, Kind: JsonTypeInfoKind.Object, Type.IsAbstract: false, Properties.Count: 0 }
            and { CreateObject: null, ConstructorAttributeProvider: null };

    /// <summary>Whether programs read a value as another type: it is anonymous, or a collection such as the result of <c>OrderBy</c>.</summary>
    public static bool IsProjection(JsonTypeInfo type) => type.Type.Name.Contains("AnonymousType", StringComparison.Ordinal)
        || (type.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary && MayBeUnreadable(type));

    /// <summary>Whether System.Text.Json can write values of a type that it cannot read.</summary>
    public static bool MayBeUnreadable(JsonTypeInfo type)
    {
        if (type.Kind == JsonTypeInfoKind.Union)
        {
            return true;
        }

        if (type.Kind == JsonTypeInfoKind.Object)
        {
            var parameters = type.Properties.Count(static member => member.AssociatedParameter is { IsMemberInitializer: false });
            var canCreate = type.CreateObject is not null || type.Type.IsValueType || (type.Type.IsAbstract && type.PolymorphismOptions is not null)
                || (type.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters().Length == parameters;
            return !canCreate || type.Properties.Any(static member => member.IsRequired
                && (member.ShouldSerialize is not null || member.Options.DefaultIgnoreCondition != JsonIgnoreCondition.Never));
        }

        try
        {
            return type.Kind != JsonTypeInfoKind.None && JsonSerializer.Deserialize(type.Kind == JsonTypeInfoKind.Enumerable ? "[]" : "{}", type) is null;
        }
        catch (NotSupportedException)
        {
            return true;
        }
    }

    /// <summary>Whether the options omit a member if it has no setter.</summary>
    public static bool IsOmitted(JsonPropertyInfo member) =>
        (member.AttributeProvider is FieldInfo ? member.Options.IgnoreReadOnlyFields : member.Options.IgnoreReadOnlyProperties)
        && !MemberStorage.IsCollection(member.PropertyType);

    public void ForWriting(JsonTypeInfo type)
    {
        foreach (var (member, storage) in Prepare(type))
        {
            storage?.GuardGetter(member);
        }

        OmitsAtRisk = OmitsAtRisk || type.Properties.Any(member => OmittedDefaults.IsAtRisk(type, member));
        if (type.Properties.FirstOrDefault(static member => member.IsExtensionData) is { Get: not null } extension)
        {
            var names = type.Properties.Where(static member => member is { IsExtensionData: false, Get: not null }).Select(static member => member.Name)
                .ToHashSet(JsonMerge.Names);
            type.OnSerializing += value => RefuseRepeatedNames(extension, names, value);
        }

        if (type.PolymorphismOptions?.DerivedTypes.FirstOrDefault(each => each.TypeDiscriminator is null && each.DerivedType != type.Type)
            is { DerivedType: { } unnamed })
        {
            throw new RefusalException($"A {unnamed.Name} would be read as a {type.Type.Name}. Give its [JsonDerivedType] a discriminator.");
        }

        if (type.Type.Name is "ImmutableStack`1" or "IImmutableStack`1")
        {
            type.OnSerializing = static _ => throw new RefusalException("An ImmutableStack would be read in reverse. Give the member a [JsonConverter].");
        }
        else if (type.Kind is not (JsonTypeInfoKind.None or JsonTypeInfoKind.Union) && !IsOfFramework(type.Type)
            && (type.Kind != JsonTypeInfoKind.Object || !type.Type.IsSealed))
        {
            type.OnSerializing += value => RefuseUnwrittenMembers(type, value.GetType());
        }
    }

    public void ForReading(JsonTypeInfo type)
    {
        Contracts.Enqueue(type);
        var mayHide = !reflects || MemberStorage.HiddenFieldsOf(type).Length > 0;
        foreach (var (member, storage) in Prepare(type))
        {
            storage?.AddSetter(type, member);
            if (storage is null && mayHide)
            {
                Suspects.Enqueue(member);
            }
        }

        if (type is { Kind: JsonTypeInfoKind.Enumerable, Type.Name: "Stack`1" or "ConcurrentStack`1" } && IsOfFramework(type.Type))
        {
            // A stack is written from its top, and pushed in that order.
            type.OnDeserialized += static stack =>
            {
                var (items, push) = (((IEnumerable)stack).Cast<object?>().ToList(), stack.GetType().GetMethod(nameof(Stack.Push))!);
                stack.GetType().GetMethod(nameof(Stack.Clear))!.Invoke(stack, []);
                items.ForEach(item => push.Invoke(stack, [item]));
            };
        }
    }

    /// <summary>Makes a contract that writes a member without storage only if it shows a private field.</summary>
    public void ForProbing(JsonTypeInfo type)
    {
        foreach (var (member, _) in Prepare(type).Where(static each => each.Storage is null))
        {
            member.ShouldSerialize = (owner, _) =>
                reflects ? HiddenState.FollowsField(type, member, owner) : HiddenState.IsAsInEmptyObject(type, member, owner);
        }
    }

    private static bool IsOfFramework(Type type) => type.Namespace?.Split('.')[0] == nameof(System);

    /// <summary>Refuses extension data with the name of a member, because a read could not tell which of both is meant.</summary>
    private static void RefuseRepeatedNames(JsonPropertyInfo extension, HashSet<string> names, object owner)
    {
        var keys = extension.Get!(owner) switch
        {
            IEnumerable<KeyValuePair<string, JsonElement>> elements => elements.Select(static each => each.Key),
            IEnumerable<KeyValuePair<string, object>> objects => objects.Select(static each => each.Key),
            IEnumerable<KeyValuePair<string, System.Text.Json.Nodes.JsonNode>> nodes => nodes.Select(static each => each.Key),
            _ => [],
        };
        if (keys.FirstOrDefault(names.Contains) is { } name)
        {
            throw RefusalException.Of(extension, $"has the entry '{name}', which is also the name of a member. Set the member instead.");
        }
    }

    /// <summary>Removes the public fields that are no state, and returns the members that System.Text.Json writes but does not read.</summary>
    private List<(JsonPropertyInfo Member, MemberStorage? Storage)> Prepare(JsonTypeInfo type)
    {
        foreach (var field in type.Properties.Where(static member => member is { AttributeProvider: FieldInfo, Get: not null, CustomConverter: null }).ToList())
        {
            if (field.PropertyType.IsAssignableTo(typeof(Delegate)) || (field.AssociatedParameter is null && IsShownByProperty(field)))
            {
                type.Properties.Remove(field);
            }
            else if (!MemberStorage.IsData(field.PropertyType))
            {
                throw RefusalException.Of(field, $"is a {field.PropertyType.Name}, which cannot be stored. Mark it with [JsonIgnore].");
            }
        }

        return
        [
            .. type.Properties.Where(static member => member is { Get: not null, Set: null, AssociatedParameter: null }
                    && member.ObjectCreationHandling != JsonObjectCreationHandling.Populate && !IsOmitted(member))
                .Select(member => (member, reflects ? MemberStorage.Find(member.AttributeProvider) : null)),
        ];

        bool IsShownByProperty(JsonPropertyInfo field) => !field.AttributeProvider!.IsDefined(typeof(JsonIncludeAttribute), inherit: false)
            && type.Properties.Any(other => other is { AttributeProvider: PropertyInfo, Get: not null } && JsonMerge.Names.Equals(other.Name, field.Name));
    }

    /// <summary>Refuses a value of a derived class that has more members than its contract, and a collection with members besides its elements.</summary>
    private void RefuseUnwrittenMembers(JsonTypeInfo type, Type actual)
    {
        if (type.Kind != JsonTypeInfoKind.Object)
        {
            if (MemberStorage.PublicStateOf(actual).FirstOrDefault(static each => !IsOfFramework(each.DeclaringType!)
                && each is FieldInfo or PropertyInfo { CanWrite: true } && each.Name is not ("Capacity" or "Count")) is { } extra)
            {
                throw new RefusalException(
                    $"{actual.Name}.{extra.Name} would be lost, because a collection is stored as its elements. Add a [JsonConverter] or [JsonIgnore].");
            }
        }
        else if (actual != type.Type && MemberStorage.PublicStateOf(actual).FirstOrDefault(IsUnwritten) is var lost && (lost is not null || !reflects))
        {
            throw new RefusalException(
                $"{(lost is null ? "The derived class" : $"{actual.Name}.{lost.Name}")} would be lost, because the value is stored as a {type.Type.Name}. "
                + $"Add [JsonDerivedType(typeof({actual.Name}), \"{actual.Name}\")] to {type.Type.Name}.");
        }

        bool IsUnwritten(MemberInfo member) => !type.Properties.Any(each => (each.AttributeProvider as MemberInfo)?.Name == member.Name)
            && !member.DeclaringType!.IsAssignableFrom(type.Type);
    }
}
