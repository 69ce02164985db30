using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.Files.Records;

/// <summary>The entity tags that S3 clients see.</summary>
internal static class EntityTags
{
    /// <summary>Returns the stored tag of a file, or else derives one. It has no quotes.</summary>
    /// <remarks>
    /// A file that another interface wrote or appended to has no MD5. Clients take 32 bare digits for one and would report damage, so its tag has the form
    /// of an upload with one part. Lists do not have the bytes of an inline file, so its checksum and time stand for them.
    /// </remarks>
    public static string Of(StoreFileInfo file)
    {
        if (file.Attributes.EntityTag.Length > 0)
        {
            return file.Attributes.EntityTag;
        }

        var time = file.Content == ContentId.None ? file.Modified.ToUnixTimeMilliseconds() : 0;
        var identity = FormattableString.Invariant($"{file.Content} {file.Size} {file.Crc32C} {time}");
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(identity)), 0, MD5.HashSizeInBytes) + "-1";
    }
}
