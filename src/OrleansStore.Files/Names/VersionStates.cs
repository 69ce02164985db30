using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.Files.Names;

/// <summary>Shows the stored stamp of a version to callers.</summary>
internal static class VersionStates
{
    private const int DigestBytes = 16;

    public static StoreFileInfo WithState(this StoreFileInfo file, bool isLatest) => file with
    {
        Versioning = new()
        {
            Revision = file.Version.Number.Revision,
            Since = Arrival.Of(file),
            IsLatest = isLatest,
            IsDeleteMarker = file.Version.Number.IsMarker,
            Mode = file.Version.Mode,
            RetainUntil = file.Version.Mode == RetentionMode.None ? null : DateTimeOffset.FromUnixTimeMilliseconds(file.Version.RetainUntil.UnixMilliseconds),
            HasLegalHold = file.Version.HasLegalHold,
            IsUnversioned = file.Version.IsNull,
            AttributeDigest = DigestOf(FileDescription.OfCopy(file).Attributes),
        },
    };

    /// <summary>Describes the result of a read of versions, under the revision that names the version.</summary>
    public static StoreFileInfo AsVersion(this StoreFileInfo file) =>
        file.WithState(file.Stamp?.IsLatest ?? true) with { Revision = file.Version.Number.Revision };

    private static string DigestOf(ProtocolAttributes attributes)
    {
        // A copy has the entity tag of the same bytes, or none.
        var text = string.Concat(attributes.Headers.Where(static header => header.Key is not (Arrival.Header or CurrentPeriods.Header))
            .OrderBy(static header => header.Key, StringComparer.Ordinal).Select(static header => $"{header.Key}\0{header.Value}\0")) + attributes.Checksum;
        return text.Length == 0 ? "" : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, DigestBytes));
    }
}
