using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansStore.Storage.Checksums;

namespace OrleansStore.Storage.Folders;

/// <summary>Encodes and decodes <c>store.json</c>, which identifies the store that owns a data folder.</summary>
/// <remarks>
/// The file is exactly the UTF-8 text below with the values filled in, so that any changed bit is detected. The checksum is the CRC32C of all bytes before its
/// own line. The checksum line has the same form and position in every format version. In a database, additional properties precede it. Releases that do not
/// know these properties ignore them. Version 2 differs only in its number. It marks encrypted data, so that releases without encryption refuse to open it.
/// <code>
/// {
///   "formatVersion": 1,
///   "storeId": "00112233445566778899aabbccddeeff",
///   "incarnation": 1,
///   "datacenter": "dc1",
///   "checksum": "01234567"
/// }
/// </code>
/// </remarks>
internal static class StoreFile
{
    public const string Name = "store.json";
    public const int FormatVersion = 1;
    public const int EncryptedFormatVersion = 2;

    /// <summary>The maximum number of bytes read from the file.</summary>
    public const int MaxBytes = 4096;

    private const string ChecksumStart = "  \"checksum\": \"";
    private const string ChecksumEnd = "\"\n}\n";
    private const int ChecksumDigits = 8;

    /// <param name="identity">The identity of the store.</param>
    /// <param name="others">Additional string properties. They must not need escaping in JSON.</param>
    public static byte[] Encode(StoreIdentity identity, params ReadOnlySpan<(string Name, string Text)> others)
    {
        var text = new StringBuilder(string.Create(
            CultureInfo.InvariantCulture,
            $"{{\n  \"formatVersion\": {FormatVersion},\n  \"storeId\": \"{identity.StoreId}\",\n  \"incarnation\": {identity.Incarnation},\n" +
            $"  \"datacenter\": \"{identity.Datacenter}\",\n"));
        foreach (var (name, value) in others)
        {
            text.Append(CultureInfo.InvariantCulture, $"  \"{name}\": \"{value}\",\n");
        }

        return Encoding.UTF8.GetBytes(text + ChecksumLine(Crc32C.Compute(Encoding.UTF8.GetBytes(text.ToString()))));
    }

    /// <summary>Whether the source has the version of encrypted data. It must already have been validated by decoding it.</summary>
    public static bool IsEncrypted(ReadOnlySpan<byte> source)
    {
        using var document = JsonDocument.Parse(source.ToArray());
        return document.RootElement.GetProperty("formatVersion").GetInt32() == EncryptedFormatVersion;
    }

    /// <summary>Returns the same properties with the version of encrypted data.</summary>
    /// <exception cref="CorruptionException">The source is damaged.</exception>
    public static byte[] ToEncrypted(ReadOnlySpan<byte> source)
    {
        Decode(Name, source);
        var text = Encoding.UTF8.GetString(source[..^(ChecksumStart.Length + ChecksumDigits + ChecksumEnd.Length)])
            .Replace($"\"formatVersion\": {FormatVersion},", $"\"formatVersion\": {EncryptedFormatVersion},", StringComparison.Ordinal);
        return Encoding.UTF8.GetBytes(text + ChecksumLine(Crc32C.Compute(Encoding.UTF8.GetBytes(text))));
    }

    /// <summary>Reads an additional property; null if it does not exist. The source must already have been validated by decoding it.</summary>
    public static string? FindText(ReadOnlySpan<byte> source, string name)
    {
        using var document = JsonDocument.Parse(source.ToArray());
        return document.RootElement.TryGetProperty(name, out var text) ? text.GetString() : null;
    }

    /// <exception cref="CorruptionException">The file is damaged.</exception>
    /// <exception cref="StoreException">Its format is newer.</exception>
    public static StoreIdentity Decode(string path, ReadOnlySpan<byte> source)
    {
        var lineBytes = ChecksumStart.Length + ChecksumDigits + ChecksumEnd.Length;
        var checkedBytes = Math.Max(source.Length - lineBytes, 0);
        var expected = ChecksumLine(Crc32C.Compute(source[..checkedBytes]));
        if (!source[checkedBytes..].SequenceEqual(Encoding.UTF8.GetBytes(expected)))
        {
            throw new CorruptionException(
                path, 0, $"a last line with the checksum of the other lines, {expected.Trim().Split('"')[3]}", "a different last line");
        }

        try
        {
            using var document = JsonDocument.Parse(source.ToArray());
            return Read(path, document.RootElement);
        }
        catch (Exception exception)
            when (exception is JsonException or KeyNotFoundException or InvalidOperationException or FormatException or ArgumentException)
        {
            throw new CorruptionException($"{path} has a valid checksum, but its content is not valid in format {FormatVersion}: {exception.Message}",
                exception);
        }
    }

    private static StoreIdentity Read(string path, JsonElement root)
    {
        var version = root.GetProperty("formatVersion").GetInt32();
        if (version is not (FormatVersion or EncryptedFormatVersion))
        {
            throw new StoreException(
                ErrorCode.UnsupportedFormat, $"{path} has format version {version}; this release reads versions up to {EncryptedFormatVersion}.");
        }

        var text = root.GetProperty("storeId").GetString();
        return StoreId.TryParse(text, out var storeId)
            ? new StoreIdentity(storeId, root.GetProperty("incarnation").GetUInt64(), root.GetProperty("datacenter").GetString() ?? string.Empty)
            : throw new FormatException($"'{text}' is not a valid store id");
    }

    private static string ChecksumLine(uint checksum) => ChecksumStart + checksum.ToString("x8", CultureInfo.InvariantCulture) + ChecksumEnd;
}
