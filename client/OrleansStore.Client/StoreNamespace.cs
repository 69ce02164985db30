using System.Buffers;
using System.Text;

namespace OrleansStore.Client;

/// <summary>A named namespace. Its keys are stored with the prefix <c>~name/</c>.</summary>
/// <remarks>
/// A name contains no slash or brace. The first slash therefore ends the name, so keys of different namespaces never collide, and the partition key <c>{x}</c>
/// of a key stays <c>x</c>. Keys outside any namespace can collide with them if they begin with <c>~</c>, so reserve that character for namespaces.
/// </remarks>
public sealed class StoreNamespace
{
    /// <summary>The longest name, in characters.</summary>
    public const int MaxNameLength = 64;

    private static readonly SearchValues<char> NameCharacters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._");

    private readonly byte[] _prefix;

    /// <summary>Creates a namespace.</summary>
    /// <param name="name">1 to <see cref="MaxNameLength"/> characters out of <c>A–Z a–z 0–9 - . _</c>, case-sensitive.</param>
    /// <exception cref="ArgumentException"><paramref name="name"/> is out of range.</exception>
    public StoreNamespace(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (name.Length > MaxNameLength || name.AsSpan().ContainsAnyExcept(NameCharacters))
        {
            throw new ArgumentException($"'{name}' is not a valid namespace name. Use 1 to {MaxNameLength} letters, digits, '-', '.' and '_'.", nameof(name));
        }

        Name = name;
        _prefix = Encoding.ASCII.GetBytes($"~{name}/");
    }

    private StoreNamespace(string name, byte[] prefix) => (Name, _prefix) = (name, prefix);

    /// <summary>The name.</summary>
    public string Name { get; }

    /// <summary>The prefix of every key in the namespace.</summary>
    public ReadOnlyMemory<byte> Prefix => _prefix;

    internal string PathPrefix => Encoding.ASCII.GetString(_prefix);

    /// <summary>Adds the namespace prefix to a key.</summary>
    /// <param name="key">A key relative to the namespace.</param>
    /// <exception cref="ArgumentException"><paramref name="key"/> is the default value, or too long with the prefix.</exception>
    public StoreKey Qualify(StoreKey key) => new(Arguments.Key(key).Namespace, Join(key.Bytes.Span));

    /// <summary>Removes the namespace prefix from a key.</summary>
    /// <param name="key">A result of <see cref="Qualify"/>.</param>
    /// <exception cref="ArgumentException"><paramref name="key"/> is not in this namespace.</exception>
    public StoreKey Strip(StoreKey key) => Contains(key)
        ? new StoreKey(key.Namespace, key.Bytes[_prefix.Length..])
        : throw new ArgumentException("The key is not in this namespace.", nameof(key));

    internal bool Contains(StoreKey key) => key.Bytes.Length > _prefix.Length && key.Bytes.Span.StartsWith(_prefix);

    /// <summary>Returns the namespace that has the prefix of this one, followed by that of another.</summary>
    internal StoreNamespace Nest(StoreNamespace inner) => new(inner.Name, Join(inner._prefix));

    /// <summary>Returns the prefix followed by the bytes.</summary>
    internal byte[] Join(ReadOnlySpan<byte> bytes)
    {
        var joined = new byte[_prefix.Length + bytes.Length];
        _prefix.CopyTo(joined, 0);
        bytes.CopyTo(joined.AsSpan(_prefix.Length));
        return joined;
    }
}
