using System.Buffers;
using System.Text;

namespace OrleansStore.Etcd;

/// <summary>Decodes the <c>:authority</c> of HTTP/2, and repairs the invalid ones that etcd's own client sends. Kestrel would reset their streams.</summary>
/// <remarks>
/// Release 3.4 sends <c>http://host:port</c>, which becomes <c>host:port</c>. Release 3.5.0 sends <c>#initially=[…]</c>, which becomes
/// empty. The decoding of a header is the only step before Kestrel's check that an application can replace.
/// </remarks>
internal sealed class AuthorityEncoding : Encoding
{
    private static readonly AuthorityEncoding Instance = new();
    private static readonly SearchValues<byte> HostBytes = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._:[]"u8);

    /// <summary>Returns the encoding of a request header; null for Kestrel's default.</summary>
    public static Encoding? Select(string header) => header == ":authority" ? Instance : null;

    public override int GetCharCount(byte[] bytes, int index, int count) => Repair(bytes.AsSpan(index, count)).Length;

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex) =>
        ASCII.GetChars(Repair(bytes.AsSpan(byteIndex, byteCount)), chars.AsSpan(charIndex));

    public override int GetMaxCharCount(int byteCount) => byteCount;

    public override int GetByteCount(char[] chars, int index, int count) => ASCII.GetByteCount(chars, index, count);

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        ASCII.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    public override int GetMaxByteCount(int charCount) => ASCII.GetMaxByteCount(charCount);

    private static ReadOnlySpan<byte> Repair(ReadOnlySpan<byte> authority)
    {
        var host = authority.IndexOf("://"u8) is >= 0 and var scheme ? authority[(scheme + "://"u8.Length)..].TrimEnd((byte)'/') : authority;
        return authority is [(byte)'#', ..] || host.ContainsAnyExcept(HostBytes) ? [] : host;
    }
}
