using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using OrleansStore.Documents.Names;

namespace OrleansStore.Documents.Indexes;

/// <summary>The part of an index that a query reads. All texts are encoded, and relative to the prefix of the index.</summary>
internal sealed record QueryRange(DeclaredIndex Index)
{
    private const int SealBytes = 8;

    // It follows the separator, so VALUE$ is above all keys with that value, and below those of all higher values.
    private const string AfterSeparator = "$";

    public string Prefix { get; private init; } = "";

    public bool IsDescending { get; init; }

    /// <summary>Whether the prefix is the whole key of an entry.</summary>
    public bool IsOneKey => Index.Definition.IsUnique && Equalities == Index.Members.Length && !HasNull;

    private int Equalities { get; init; }

    private bool HasNull { get; init; }

    private string? Lower { get; init; }

    private string? Upper { get; init; }

    private string? TextPrefix { get; init; }

    private bool IsBounded => (Lower ?? Upper ?? TextPrefix) is not null;

    private DeclaredMember Next => Equalities < Index.Members.Length
        ? Index.Members[Equalities]
        : throw new ArgumentException($"The index '{Index.Definition.Name}' is {Index.Definition.Describe()}, and has no member for another condition.");

    public QueryRange Equal(object? value) => IsBounded
        ? throw new ArgumentException("Equal must come before a range or a prefix, because an index sorts by one member after another.")
        : this with
        {
            Prefix = Prefix + Next.Encode(value, Index.Definition) + ValueCodec.Separator,
            Equalities = Equalities + 1,
            HasNull = HasNull || value is null,
        };

    public QueryRange Above(object value, bool isInclusive) => this with { Lower = Bound(Lower, value, isInclusive) };

    public QueryRange Below(object value, bool isInclusive) => this with { Upper = Bound(Upper, value, !isInclusive) };

    public QueryRange StartsWith(string text) => Next.Member.Kind != ValueKind.Text || TextPrefix is not null
        ? throw new ArgumentException($"A query can have one prefix, for a member of the kind Text. {Next.Member} is of the kind {Next.Member.Kind}.")
        : this with { TextPrefix = Next.Encode(text, Index.Definition) };

    /// <summary>Returns the keys of the entries. As in SQL, null is outside every range.</summary>
    public KeyRange KeysBelow(string index) => KeyRange.Of(
        NamespaceId.Default,
        Encoding.UTF8.GetBytes(index + Prefix + TextPrefix),
        IsBounded ? Encoding.UTF8.GetBytes(index + Prefix + (Lower ?? ValueCodec.Separator)) : default,
        Upper is null ? default : Encoding.UTF8.GetBytes(index + Prefix + Upper));

    /// <summary>A cursor is a hash of the query and the key of the last entry, without the prefix of the index.</summary>
    public string ToCursor(string index, StoreKey last) =>
        Base64Url.EncodeToString([.. Seal(index), .. last.Bytes.Span[LayerName.CountBytes(index)..]]);

    public StoreKey ReadCursor(string index, string cursor)
    {
        var bytes = cursor.Length <= 2 * StoreLimits.MaxKeyBytes && Base64Url.IsValid(cursor) ? Base64Url.DecodeFromChars(cursor) : [];
        byte[] key = [.. Encoding.UTF8.GetBytes(index), .. bytes.Skip(SealBytes)];
        return bytes.AsSpan().StartsWith(Seal(index)) && key.Length <= StoreLimits.MaxKeyBytes && KeysBelow(index).Contains(new(NamespaceId.Default, key))
            ? new StoreKey(NamespaceId.Default, key)
            : throw new ArgumentException("The cursor is not from this query. Pass the NextCursor of its previous page.", nameof(cursor));
    }

    private byte[] Seal(string index) =>
        SHA256.HashData(Encoding.UTF8.GetBytes($"{index}\n{Prefix}\n{TextPrefix}\n{Lower}\n{Upper}\n{IsDescending}"))[..SealBytes];

    private string Bound(string? earlier, object value, bool isBeforeValue) => earlier is null
        ? Next.Encode(value ?? throw new ArgumentNullException(nameof(value)), Index.Definition) + (isBeforeValue ? ValueCodec.Separator : AfterSeparator)
        : throw new ArgumentException("A query has at most one lower and one upper bound.");
}
