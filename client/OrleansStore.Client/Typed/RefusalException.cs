using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace OrleansStore.Client.Typed;

/// <summary>A value would lose state. The message names the member and the remedy. Callers get it as a <see cref="NotSupportedException"/>.</summary>
internal sealed class RefusalException(string message) : Exception(message)
{
    public static RefusalException Of(JsonPropertyInfo member, string text) =>
        new($"{member.DeclaringType.Name}.{(member.AttributeProvider as MemberInfo)?.Name ?? member.Name} {text}");
}
