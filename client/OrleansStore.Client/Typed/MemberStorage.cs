using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>The private setter, or else the backing field, of a member that System.Text.Json writes but does not read.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = JsonReflection.Guarded)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = JsonReflection.Guarded)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = JsonReflection.Guarded)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = JsonReflection.Guarded)]
internal sealed record MemberStorage(PropertyInfo? Settable, FieldInfo? Field)
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns null if the member has no storage of its own.</summary>
    public static MemberStorage? Find(ICustomAttributeProvider? member) => member is PropertyInfo { CanWrite: true } property ? new(property, null)
        : FieldOf(member) is { } field && (member is FieldInfo || !field.IsDefined(typeof(JsonIncludeAttribute))) ? new(null, field) : null;

    public static bool IsCollection(Type type) => type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable));

    // Writing a task would wait for its result.
    public static bool IsData(Type type) => !type.IsAssignableTo(typeof(Delegate)) && !type.IsAssignableTo(typeof(Encoding))
        && type.Namespace?.StartsWith("System.Threading", StringComparison.Ordinal) != true;

    public static IEnumerable<MemberInfo> PublicStateOf(Type type) => type.GetMembers(BindingFlags.Instance | BindingFlags.Public).Where(
        static member => member is FieldInfo or PropertyInfo && (member as PropertyInfo)?.GetIndexParameters().Length is null or 0
            && !member.IsDefined(typeof(JsonIgnoreAttribute)) && Find(member) is not null);

    /// <summary>Returns the fields of an object that belong to none of its members.</summary>
    public static FieldInfo[] HiddenFieldsOf(JsonTypeInfo type) => type.Kind != JsonTypeInfoKind.Object ? [] :
    [
        .. FieldsOf(type.Type).Except(type.Properties.Where(static member => member.Get is not null).Select(static member => FieldOf(member.AttributeProvider)))
            .OfType<FieldInfo>().Where(static field => IsData(field.FieldType)),
    ];

    /// <summary>Makes a write fail if a hand-written getter does not show the field that a read would set.</summary>
    public void GuardGetter(JsonPropertyInfo member)
    {
        if (HasCode(member) && Field is not null && member.Get is { } get)
        {
            member.Get = owner => get(owner) is var shown && Field.GetValue(owner) is { } state && !AreSame(shown, state) ? throw Mismatch(member) : shown;
        }
    }

    public void AddSetter(JsonTypeInfo type, JsonPropertyInfo member)
    {
        // A list is read as the type of its field, because the view that the getter returns may have no constructor.
        var reader = Field is { FieldType: var stored } && stored != member.PropertyType && IsCollection(stored) && member.CustomConverter is null
            ? type.Properties[type.Properties.IndexOf(member)] = type.CreateJsonPropertyInfo(stored, member.Name)
            : member;
        var isChecked = Field is not null && HasCode(member);
        var hasHiddenLists = HiddenFieldsOf(type).Any(static field => IsCollection(field.FieldType));
        var aliases = type.Properties.Where(other => isChecked && other is { Get: not null, Set: not null } && FieldOf(other.AttributeProvider) is null
            && other.AttributeProvider is PropertyInfo { SetMethod.IsPublic: true } && !IsCollection(other.PropertyType)).ToList();
        (reader.ObjectCreationHandling, reader.NumberHandling) = (JsonObjectCreationHandling.Replace, member.NumberHandling);
        reader.Set = Settable is not null ? Settable.SetValue : (owner, value) =>
        {
            // A view that the constructor has wrapped around a private list would no longer show that list.
            var (current, before) = (Field!.GetValue(owner), aliases.ConvertAll(other => other.Get!(owner)));
            if (hasHiddenLists && current?.GetType().Name.StartsWith("ReadOnly", StringComparison.Ordinal) == true)
            {
                throw Mismatch(member);
            }

            if (!TryRefill(type, owner, current, value))
            {
                Field.SetValue(owner, value);
            }

            if (isChecked && value is not null && !AreSame(member.Get!(owner), Field.GetValue(owner)))
            {
                throw Mismatch(member);
            }

            // A public setter of the same field wins.
            foreach (var (other, old) in aliases.Zip(before).Where(each => each.Second?.Equals(each.First.Get!(owner)) == false))
            {
                other.Set!(owner, old);
            }
        };
    }

    /// <summary>Finds a backing field by the names that Entity Framework Core accepts, or the captured parameter of a primary constructor.</summary>
    private static FieldInfo? FieldOf(ICustomAttributeProvider? member)
    {
        if (member is not PropertyInfo { Name: var name, PropertyType: var type } property)
        {
            return member as FieldInfo;
        }

        var camel = JsonNamingPolicy.CamelCase.ConvertName(name);
        string[] names = [$"<{name}>k__BackingField", camel, $"_{camel}", $"_{name}", $"m_{camel}", $"m_{name}", $"<{camel}>P"];
        return FieldsOf(property.DeclaringType).FirstOrDefault(field => names.Contains(field.Name)
            && (field.FieldType.IsAssignableFrom(type) || (ElementOf(type) is { } element && element == ElementOf(field.FieldType))));
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null ? [] : type.GetFields(Declared).Concat(FieldsOf(type.BaseType));

    private static Type? ElementOf(Type type) => IsCollection(type) ? Interface(type, typeof(IEnumerable<>))?.GenericTypeArguments[0] : null;

    private static Type? Interface(Type? type, Type generic) =>
        type?.GetInterfaces().Prepend(type).FirstOrDefault(each => each.IsGenericType && each.GetGenericTypeDefinition() == generic);

    private static bool HasCode(JsonPropertyInfo member) =>
        member.AttributeProvider is PropertyInfo { GetMethod: { } getter } && !getter.IsDefined(typeof(CompilerGeneratedAttribute));

    private static bool AreSame(object? shown, object? state) => Equals(shown, state)
        || (shown is IEnumerable left and not string && state is IEnumerable right && left.Cast<object>().SequenceEqual(right.Cast<object>()))
        || (shown is not (ValueType or string) && JsonSerializer.Serialize(shown) == JsonSerializer.Serialize(state));

    private static RefusalException Mismatch(JsonPropertyInfo member) => RefusalException.Of(
        member, "does not show its field unchanged, so a read cannot restore it. Mark the member with [JsonIgnore], and its field with [JsonInclude].");

    /// <summary>Refills a collection that the constructor has created for this object alone, so that it keeps its comparer and its event handlers.</summary>
    private bool TryRefill(JsonTypeInfo type, object owner, object? current, object? value)
    {
        if (!Field!.IsInitOnly || value is not IEnumerable items || Interface(current?.GetType(), typeof(ICollection<>)) is not { } collection
            || collection.GetProperty(nameof(IList.IsReadOnly))!.GetValue(current) is true)
        {
            return false;
        }

        var constructor = type.ConstructorAttributeProvider as ConstructorInfo;
        var twin = type.CreateObject?.Invoke() ?? constructor?.Invoke(
            [.. constructor.GetParameters().Select(each => type.Properties.First(p => p.AssociatedParameter?.Position == each.Position).Get?.Invoke(owner))]);
        if (twin is null || Field.GetValue(twin) is not { } own || own == current || !AreSame(own, current))
        {
            return false;
        }

        collection.GetMethod(nameof(IList.Clear))!.Invoke(current, []);
        var add = collection.GetMethod(nameof(IList.Add))!;
        foreach (var item in items)
        {
            add.Invoke(current, [item]);
        }

        return true;
    }
}
