using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>Finds the members that the options omit if they are null, zero or false, although a read may then give them another value.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "Only the default of a value type is created, which needs no constructor.")]
internal static class OmittedDefaults
{
    /// <summary>Whether a member is read, and may have an initializer that would replace its omitted value.</summary>
    public static bool IsAtRisk(JsonTypeInfo type, JsonPropertyInfo member)
    {
        var mayBeOmitted = member.ShouldSerialize is not null || member.Options.DefaultIgnoreCondition != JsonIgnoreCondition.Never;
        var isRead = member.Set is not null || member.AssociatedParameter is not null || MemberStorage.Find(member.AttributeProvider) is not null;
        if (!mayBeOmitted || !isRead || member.IsExtensionData || member.Get is not { } get || ContractRules.IsOmitted(member) && member.Set is null)
        {
            return false;
        }

        var zero = DefaultOf(member.PropertyType);
        if (member.AssociatedParameter is { IsMemberInitializer: false } parameter)
        {
            return parameter is { HasDefaultValue: true, DefaultValue: { } given } && !given.Equals(zero);
        }

        // An initializer may depend on the parameters of a constructor, so only an object without any shows its value.
        return type.CreateObject is not { } create || !Equals(get(create()), zero);
    }

    /// <summary>Makes a contract write the members that are at risk.</summary>
    public static void Include(JsonTypeInfo type)
    {
        foreach (var member in type.Properties.Where(member => IsAtRisk(type, member)))
        {
            var zero = DefaultOf(member.PropertyType);
            var condition = member.ShouldSerialize;
            member.ShouldSerialize = (owner, value) => Equals(value, zero) || condition is null || condition(owner, value);
        }
    }

    private static object? DefaultOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;
}
