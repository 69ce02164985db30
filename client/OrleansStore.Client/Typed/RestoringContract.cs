using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Changes the contract of a type, so that reading restores the state that System.Text.Json would skip or reverse.</summary>
[RequiresUnreferencedCode(JsonReflection.Warning)]
[RequiresDynamicCode(JsonReflection.Warning)]
internal static class RestoringContract
{
    /// <param name="type">The contract for reading.</param>
    /// <param name="writing">The options with which values are written.</param>
    public static void Apply(JsonTypeInfo type, JsonSerializerOptions writing)
    {
        if (type is { Kind: JsonTypeInfoKind.Enumerable, Type.Name: "Stack`1" or "ConcurrentStack`1" } && JsonContracts.IsOfFramework(type.Type))
        {
            type.OnDeserialized += Reverse;
        }

        foreach (var member in JsonContracts.UnreadMembersOf(type))
        {
            if (!IsPopulated(type, member) && MemberStorage.Find(member.AttributeProvider) is { } storage)
            {
                Restore(type, member, storage, writing);
            }
        }
    }

    private static bool IsPopulated(JsonTypeInfo type, JsonPropertyInfo member) => member.ObjectCreationHandling == JsonObjectCreationHandling.Populate
        || ((type.PreferredPropertyObjectCreationHandling ?? type.Options.PreferredObjectCreationHandling) == JsonObjectCreationHandling.Populate
            && member.PropertyType is { IsClass: true } owned && !owned.IsAssignableTo(typeof(IEnumerable)) && !JsonContracts.IsOfFramework(owned));

    private static void Restore(JsonTypeInfo type, JsonPropertyInfo member, MemberStorage storage, JsonSerializerOptions writing)
    {
        // These settings apply only if the serializer reads the member itself.
        if (member.CustomConverter is not null || member.IsExtensionData || (member.NumberHandling ?? type.NumberHandling) is not null
            || (writing.ReferenceHandler is { } references && references != ReferenceHandler.IgnoreCycles))
        {
            member.Set = storage.Assign;
            return;
        }

        var reader = type.CreateJsonPropertyInfo(typeof(JsonElement), member.Name);
        type.Properties[type.Properties.IndexOf(member)] = reader;
        var field = MemberStorage.FieldOf(member.AttributeProvider);
        reader.Set = (owner, value) =>
        {
            // A member that the constructor has already set correctly is left alone. Its type need not be readable at all.
            var stored = (JsonElement)value!;
            if (field?.GetValue(owner) is not (null or ValueType)
                && JsonElement.DeepEquals(stored, JsonSerializer.SerializeToElement(member.Get!(owner), member.PropertyType, writing)))
            {
                return;
            }

            try
            {
                storage.Assign(owner, stored.Deserialize(storage.Type, type.Options));
            }
            catch (Exception error) when (error is JsonException or NotSupportedException or InvalidOperationException)
            {
                throw new JsonException($"{JsonContracts.NameOf(member)} cannot be read. {error.Message}", error);
            }
        };
    }

    // A stack is written from its top, and pushed in that order.
    private static void Reverse(object stack)
    {
        var (items, push) = (((IEnumerable)stack).Cast<object?>().ToList(), stack.GetType().GetMethod(nameof(Stack.Push))!);
        stack.GetType().GetMethod(nameof(Stack.Clear))!.Invoke(stack, []);
        items.ForEach(item => push.Invoke(stack, [item]));
    }
}
