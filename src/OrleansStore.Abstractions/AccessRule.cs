using System.Text;

namespace OrleansStore;

/// <summary>Grants rights for the keys and lock names that start with a prefix. There are no rules that deny.</summary>
/// <param name="Keyspace">The name of a keyspace, which need not exist yet, or <see cref="AnyKeyspace"/>.</param>
/// <param name="Prefix">The prefix; empty for all keys. It is compared byte by byte, so <c>app</c> also covers <c>apple</c>.</param>
/// <param name="Rights">The rights.</param>
public sealed record AccessRule(string Keyspace, ReadOnlyMemory<byte> Prefix, KeyRights Rights)
{
    /// <summary>The keyspace of a rule that applies to all keyspaces.</summary>
    public const string AnyKeyspace = "*";

    /// <summary>Creates a rule for a prefix in UTF-8.</summary>
    public static AccessRule Of(string prefix, KeyRights rights, string keyspace = "default") => new(keyspace, Encoding.UTF8.GetBytes(prefix), rights);

    /// <summary>Whether both rules have the same keyspace, prefix bytes and rights.</summary>
    public bool Equals(AccessRule? other) => other is not null && Rights == other.Rights && HasKeysOf(other);

    /// <inheritdoc/>
    public override int GetHashCode() => (Prefix.Length * 8) + (int)Rights;

    /// <summary>Whether both rules have the same keyspace and prefix.</summary>
    internal bool HasKeysOf(AccessRule other) => Keyspace == other.Keyspace && Prefix.Span.SequenceEqual(other.Prefix.Span);
}
