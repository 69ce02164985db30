using System.Xml.Linq;
using OrleansStore.Files.Contents;

namespace OrleansStore.Files.Names;

/// <summary>Keeps a copy, a move or an undeletion from bringing a public file into an S3 bucket that blocks public ACLs.</summary>
internal static class PublicAcl
{
    public const string Header = "x-amz-acl";
    public const string PublicRead = "public-read";

    /// <summary>Returns a file that is about to be written, without its ACL if the bucket of its path blocks that.</summary>
    public static async ValueTask<StoreFileInfo> DropIfBlockedAsync(FileScope scope, StoreFileInfo file, CancellationToken cancellationToken) =>
        file.Attributes.Headers.GetValueOrDefault(Header) == PublicRead && BucketMarker.Above(file.Path) is { } directory
        && await scope.Records.GetAsync(FileLimits.KeyOf(directory), cancellationToken) is { } marker && BlocksAcls(FileRecordLayout.Decode(marker))
            ? file with { Attributes = FileDescription.Of(file).WithHeader(Header, value: null).Attributes }
            : file;

    // The S3 front has validated the document.
    private static bool BlocksAcls(StoreFileInfo marker) => marker.Attributes.Headers.TryGetValue(BucketMarker.PublicAccessBlock, out var stored)
        && XElement.Parse(stored).Elements().Any(static each => each.Name.LocalName == "BlockPublicAcls" && bool.TryParse(each.Value, out var isOn) && isOn);
}
