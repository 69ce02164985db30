using System.Buffers.Binary;
using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace OrleansStore.Client.Typed;

/// <summary>The private setter or the field behind a member that System.Text.Json writes, but does not read.</summary>
/// <param name="Type">The type of the value that <paramref name="Assign"/> takes.</param>
/// <param name="Assign">Takes the owner and the value.</param>
[RequiresUnreferencedCode(JsonReflection.Warning)]
internal sealed record MemberStorage(Type Type, Action<object, object?> Assign)
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns null if the member is computed.</summary>
    public static MemberStorage? Find(ICustomAttributeProvider? member) => member is PropertyInfo { SetMethod: not null } property
        ? new(property.PropertyType, property.SetValue)
        : FieldOf(member) is { } field ? new(field.FieldType, (owner, value) => AssignField(field, owner, value)) : null;

    /// <summary>Returns the field whose content a member returns unchanged, or null.</summary>
    public static FieldInfo? FieldOf(ICustomAttributeProvider? member) => member is PropertyInfo { GetMethod: { } getter } property
        ? getter.IsDefined(typeof(CompilerGeneratedAttribute)) ? getter.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Declared) : FieldOf(getter)
        : member as FieldInfo;

    public static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null ? [] : type.GetFields(Declared).Concat(FieldsOf(type.BaseType));

    /// <summary>Recognizes getters such as <c>_lines</c> and <c>_lines.AsReadOnly()</c>. The name of a field would not prove that.</summary>
    private static FieldInfo? FieldOf(MethodInfo getter)
    {
        const byte LoadThis = 0x02, LoadField = 0x7B, Call = 0x28, CallVirtual = 0x6F, Return = 0x2A;
        ReadOnlySpan<byte> code = RuntimeFeature.IsDynamicCodeSupported ? getter.GetMethodBody()?.GetILAsByteArray() : null;

        // A debug build surrounds the expression of a block with: nop, ..., stloc.0, br.s 0, ldloc.0.
        code = code is [0x00, .. var block, 0x0A, 0x2B, 0x00, 0x06, Return] ? block : code is [.. var expression, Return] ? expression : [];
        if (code is not [LoadThis, LoadField, _, _, _, _, .. var rest])
        {
            return null;
        }

        var arguments = getter.DeclaringType!.GenericTypeArguments;
        var isUnchanged = rest.IsEmpty || (rest is [Call or CallVirtual, _, _, _, _]
            && getter.Module.ResolveMethod(BinaryPrimitives.ReadInt32LittleEndian(rest[1..]), arguments, null)
                is { Name: "AsReadOnly" or "AsEnumerable" or "ToList" or "ToArray" or "ToImmutableArray" or "ToImmutableList" });
        return isUnchanged ? getter.Module.ResolveField(BinaryPrimitives.ReadInt32LittleEndian(code[2..]), arguments, null) : null;
    }

    private static void AssignField(FieldInfo field, object owner, object? value)
    {
        if (!field.IsInitOnly || value is not IEnumerable items || !TryRefill(field.GetValue(owner), owner, items))
        {
            field.SetValue(owner, value);
        }
    }

    /// <summary>Refills a collection that the owner can change, so that it keeps its comparer, its event handlers and its read-only views.</summary>
    private static bool TryRefill(object? current, object owner, IEnumerable items)
    {
        if (current?.GetType() is { Name: "ReadOnlyCollection`1" or "ReadOnlyDictionary`2" } view)
        {
            current = (view.GetProperty("Items", Declared) ?? view.GetProperty("Dictionary", Declared))?.GetValue(current);
        }

        var collection = FieldsOf(owner.GetType()).Where(field => current is not null && field.GetValue(owner) == current)
            .SelectMany(static field => field.FieldType.GetInterfaces().Append(field.FieldType))
            .FirstOrDefault(static type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ICollection<>));
        if (collection?.GetProperty(nameof(IList.IsReadOnly))!.GetValue(current) is not false)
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
