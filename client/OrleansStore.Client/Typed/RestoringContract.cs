using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Changes the contract of a type, so that reading restores the state that System.Text.Json would skip or reverse.</summary>
/// <param name="writing">The options with which values are written.</param>
/// <param name="skip">Gets a member that cannot be restored, and the reason.</param>
[RequiresUnreferencedCode(JsonReflection.Warning)]
[RequiresDynamicCode(JsonReflection.Warning)]
internal sealed class RestoringContract(JsonSerializerOptions writing, Action<JsonPropertyInfo, string> skip)
{
    public void Apply(JsonTypeInfo type)
    {
        if (type is { Kind: JsonTypeInfoKind.Enumerable, Type.Name: "Stack`1" or "ConcurrentStack`1" } && JsonCodec.IsOfFramework(type.Type))
        {
            type.OnDeserialized += Reverse;
        }

        // A member that the serializer reads wins over a read-only alias of the same state.
        var unread = JsonCodec.UnreadMembersOf(type);
        var read = type.Properties.Where(member => member.Get is not null && !unread.Contains(member)).ToList();
        var taken = read.Select(static member => MemberStorage.FieldOf(member.AttributeProvider)).OfType<FieldInfo>().ToList();
        foreach (var member in unread.Where(member => !IsPopulated(type, member) && !taken.Contains(MemberStorage.FieldOf(member.AttributeProvider)!)))
        {
            if (MemberStorage.Find(member.AttributeProvider) is { } storage)
            {
                Restore(type, member, storage, read);
            }
        }
    }

    private static bool IsPopulated(JsonTypeInfo type, JsonPropertyInfo member) => member.ObjectCreationHandling == JsonObjectCreationHandling.Populate
        || ((type.PreferredPropertyObjectCreationHandling ?? type.Options.PreferredObjectCreationHandling) == JsonObjectCreationHandling.Populate
            && member.PropertyType is { IsClass: true } owned && !owned.IsAssignableTo(typeof(IEnumerable)) && !JsonCodec.IsOfFramework(owned));

    /// <summary>Constructs an object as the given one was constructed. A collection that both refer to is shared with other objects.</summary>
    private static object CreateTwin(JsonTypeInfo type, List<JsonPropertyInfo> read, object owner)
    {
        try
        {
            var constructor = type.ConstructorAttributeProvider as ConstructorInfo;
            var twin = type.CreateObject?.Invoke() ?? constructor!.Invoke(
                [.. constructor.GetParameters().Select(each => read.Find(member => member.AssociatedParameter?.Position == each.Position)?.Get!(owner))]);
            foreach (var member in read.Where(member => member.Set is not null && HasCode(member) && member.Get!(owner) is not null))
            {
                member.Set!(twin, member.Get!(owner));
            }

            return twin;
        }
        catch (Exception)
        {
            // The type does not accept what its own getters return. With the owner as its own twin, every collection counts as shared.
            return owner;
        }
    }

    private static bool HasCode(JsonPropertyInfo member) =>
        member.AttributeProvider is PropertyInfo { SetMethod: { } setter } && !setter.IsDefined(typeof(CompilerGeneratedAttribute));

    // A stack is written from its top, and pushed in that order.
    private static void Reverse(object stack)
    {
        var (items, push) = (((IEnumerable)stack).Cast<object?>().ToList(), stack.GetType().GetMethod(nameof(Stack.Push))!);
        stack.GetType().GetMethod(nameof(Stack.Clear))!.Invoke(stack, []);
        items.ForEach(item => push.Invoke(stack, [item]));
    }

    private void Restore(JsonTypeInfo type, JsonPropertyInfo member, MemberStorage storage, List<JsonPropertyInfo> read)
    {
        // A getter can show a simple value in any form, so only the effect of the assignment reveals that kind of alias.
        var setters = read.FindAll(other => other.Set is not null && HasCode(other) && (storage.Type == typeof(string) || storage.Type.IsValueType));
        void Assign(object owner, object? value)
        {
            var before = setters.ConvertAll(other => other.Get!(owner));
            storage.Assign(owner, value, () => CreateTwin(type, read, owner));
            foreach (var (other, old) in setters.Zip(before).Where(each => each.Second?.Equals(each.First.Get!(owner)) == false))
            {
                other.Set!(owner, old);
            }
        }

        // These settings apply only if the serializer reads the member itself.
        if (member.CustomConverter is not null || member.IsExtensionData || (member.NumberHandling ?? type.NumberHandling) is not null
            || (writing.ReferenceHandler is { } references && references != ReferenceHandler.IgnoreCycles))
        {
            member.Set = Assign;
            return;
        }

        var reader = type.CreateJsonPropertyInfo(typeof(JsonElement), member.Name);
        type.Properties[type.Properties.IndexOf(member)] = reader;
        var field = MemberStorage.FieldOf(member.AttributeProvider);
        reader.Set = (owner, value) =>
        {
            try
            {
                // A member that the constructor has already set correctly is left alone. Its type need not be readable at all.
                var stored = (JsonElement)value!;
                if (field?.GetValue(owner) is null or ValueType
                    || !JsonElement.DeepEquals(stored, JsonSerializer.SerializeToElement(member.Get!(owner), member.PropertyType, writing)))
                {
                    Assign(owner, stored.Deserialize(storage.Type, type.Options));
                }
            }
            catch (Exception error)
            {
                // System.Text.Json alone would not read this member, so it must not make the record unreadable.
                skip(member, error.Message);
            }
        };
    }
}
