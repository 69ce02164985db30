using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;

namespace OrleansStore.Contract;

/// <summary>Rights for the keys and lock names that start with a prefix.</summary>
/// <param name="Rights"><c>read</c>, <c>write</c>, <c>lock</c> or <c>enqueue</c>. The right to write includes those to read and to enqueue.</param>
/// <param name="Keyspace">The name of a keyspace, or <c>*</c> for all. The default is <c>default</c>.</param>
/// <param name="Prefix">The prefix as plain text, not percent-encoded; empty for all keys.</param>
/// <param name="PrefixBase64">The prefix as base64, in place of <c>prefix</c>. Responses use it for a prefix that is not UTF-8.</param>
internal sealed record RuleBody(IReadOnlyList<string> Rights, string? Keyspace = null, string? Prefix = null, string? PrefixBase64 = null)
{
    public static RuleBody Of(AccessRule rule) => Utf8.IsValid(rule.Prefix.Span)
        ? new(AccessNames.Of(rule.Rights), rule.Keyspace, Encoding.UTF8.GetString(rule.Prefix.Span))
        : new(AccessNames.Of(rule.Rights), rule.Keyspace, PrefixBase64: Convert.ToBase64String(rule.Prefix.Span));

    /// <summary>Returns the rule.</summary>
    /// <param name="pointer">The location of the rule in a request. Null for a rule of an answer, whose unknown rights are ignored.</param>
    /// <exception cref="MalformedJsonException">The rule is invalid.</exception>
    public AccessRule ToRule(string? pointer)
    {
        // The prefix has no default, because a forgotten one would grant the rights for all keys.
        var prefix = (Prefix, PrefixBase64) switch
        {
            ({ } text, null) => Encoding.UTF8.GetBytes(text),
            (null, { } encoded) => Base64.IsValid(encoded)
                ? Convert.FromBase64String(encoded)
                : throw new MalformedJsonException("The value is not base64. To send plain text, use the member 'prefix'.", $"{pointer}/prefixBase64"),
            _ => throw new MalformedJsonException("A rule needs either 'prefix' or 'prefixBase64'. An empty prefix covers all keys.", pointer ?? ""),
        };
        return new(Keyspace ?? "default", prefix, AccessNames.ParseKeyRights(Rights, pointer is null ? null : $"{pointer}/rights"));
    }
}
