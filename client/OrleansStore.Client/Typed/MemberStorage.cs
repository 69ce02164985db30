using System.Buffers.Binary;
using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>The private setter or the field behind a member that System.Text.Json writes, but does not read.</summary>
/// <param name="Type">The type of the value that <paramref name="Assign"/> takes.</param>
/// <param name="Assign">Takes the owner, the value, and a function that constructs a twin of the owner.</param>
[RequiresUnreferencedCode(JsonReflection.Warning)]
internal sealed record MemberStorage(Type Type, Action<object, object?, Func<object>> Assign)
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns null if the member is computed.</summary>
    public static MemberStorage? Find(ICustomAttributeProvider? member) => member is PropertyInfo { SetMethod: not null } property
        ? new(property.PropertyType, (owner, value, _) => property.SetValue(owner, value))
        : FieldOf(member) is { } field ? new(field.FieldType, (owner, value, twin) => AssignField(field, owner, value, twin)) : null;

    /// <summary>Returns the field whose content a member returns unchanged, or null.</summary>
    public static FieldInfo? FieldOf(ICustomAttributeProvider? member) => member is PropertyInfo { GetMethod: { } getter } property
        ? getter.IsDefined(typeof(CompilerGeneratedAttribute)) ? getter.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Declared) : FieldOf(getter)
        : member as FieldInfo;

    /// <summary>Whether a type has fields that no member of its contract shows unchanged.</summary>
    public static bool HasHiddenState(JsonTypeInfo type) => FieldsOf(type.Type)
        .Except(type.Properties.Select(static member => FieldOf(member.AttributeProvider)))
        .Any(static field => !field!.FieldType.IsAssignableTo(typeof(Delegate)));

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null ? [] : type.GetFields(Declared).Concat(FieldsOf(type.BaseType));

    /// <summary>Recognizes getters such as <c>_lines</c> and <c>_lines.AsReadOnly()</c>. The name of a field would not prove that.</summary>
    private static FieldInfo? FieldOf(MethodInfo getter)
    {
        const byte Nothing = 0x00, LoadThis = 0x02, LoadField = 0x7B, Call = 0x28, CallVirtual = 0x6F, Return = 0x2A;
        var arguments = getter.DeclaringType!.GenericTypeArguments;
        var code = SkipFiller(RuntimeFeature.IsDynamicCodeSupported ? getter.GetMethodBody()?.GetILAsByteArray() : null);
        if (code is not [LoadThis, LoadField, _, _, _, _, .. var rest])
        {
            return null;
        }

        if (rest is [Call or CallVirtual, _, _, _, _, ..]
            && MethodAt(rest[1..]) is { Name: "AsReadOnly" or "AsEnumerable" or "ToList" or "ToArray" or "ToImmutableArray" or "ToImmutableList" })
        {
            rest = rest[5..];
        }

        return SkipFiller(rest) is [Return] ? getter.Module.ResolveField(BinaryPrimitives.ReadInt32LittleEndian(code[2..]), arguments, null) : null;

        MethodBase? MethodAt(ReadOnlySpan<byte> token) => getter.Module.ResolveMethod(BinaryPrimitives.ReadInt32LittleEndian(token), arguments, null);

        // A debug build surrounds the expression of a block with: nop, ..., stloc.0, br.s 0, ldloc.0.
        // Code coverage puts a constant (ldc.i4 in one of three forms) and the call of a static void(int) before each statement.
        ReadOnlySpan<byte> SkipFiller(ReadOnlySpan<byte> il) => il switch
        {
            [Nothing or 0x0A or 0x06, ..] => SkipFiller(il[1..]),
            [0x2B, 0x00, ..] => SkipFiller(il[2..]),
            [>= 0x15 and <= 0x20, ..] when il[(il[0] == 0x20 ? 5 : il[0] == 0x1F ? 2 : 1)..] is [Call, .. var call]
                && MethodAt(call) is MethodInfo { IsStatic: true } probe && probe.ReturnType == typeof(void) => SkipFiller(call[4..]),
            _ => il,
        };
    }

    /// <summary>Refills a collection that the owner has created, so that it keeps its comparer, its event handlers and its read-only views.</summary>
    private static void AssignField(FieldInfo field, object owner, object? value, Func<object> createTwin)
    {
        var current = field.IsInitOnly && value is IEnumerable ? Unwrap(field.GetValue(owner)) : null;
        var collection = current?.GetType().GetInterfaces()
            .FirstOrDefault(static type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ICollection<>));
        if (collection?.GetProperty(nameof(IList.IsReadOnly))!.GetValue(current) is not false || current == Unwrap(field.GetValue(createTwin())))
        {
            field.SetValue(owner, value);
            return;
        }

        collection.GetMethod(nameof(IList.Clear))!.Invoke(current, []);
        var add = collection.GetMethod(nameof(IList.Add))!;
        foreach (var item in (IEnumerable)value!)
        {
            add.Invoke(current, [item]);
        }
    }

    private static object? Unwrap(object? collection) => collection?.GetType() is { Name: "ReadOnlyCollection`1" or "ReadOnlyDictionary`2" } view
        ? (view.GetProperty("Items", Declared) ?? view.GetProperty("Dictionary", Declared))?.GetValue(collection)
        : collection;
}
