using System.Buffers;
using System.Text;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Targets;

/// <summary>A bucket and a key. A bucket is a top-level directory, so the file of an object has the path <c>BUCKET/KEY</c>.</summary>
/// <param name="Bucket">The bucket; empty for a request to the service.</param>
/// <param name="Key">The key; empty for a request to the bucket.</param>
internal readonly record struct ObjectName(string Bucket, string Key)
{
    private static readonly SearchValues<char> BucketCharacters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789.-");

    /// <summary>The path of the bucket's marker, which is also the prefix of its objects.</summary>
    public string Directory => Bucket + "/";

    /// <summary>The path of the object's file.</summary>
    /// <exception cref="S3Exception">No file can have that path.</exception>
    public string Path
    {
        get
        {
            var path = $"{Bucket}/{Key}";
            if (Encoding.UTF8.GetByteCount(path) is var length and > FileLimits.MaxPathBytes)
            {
                throw S3Error.KeyTooLong.With($"The bucket, a slash and the key have {length} bytes together, but the limit is {FileLimits.MaxPathBytes}.");
            }

            // An empty key would name the bucket's marker.
            return Key.Length > 0 && !path.Contains('\0', StringComparison.Ordinal)
                ? path
                : throw S3Error.InvalidArgument.With("A key must not be empty or contain the byte 0.");
        }
    }

    /// <summary>Splits a decoded path at the slash after the bucket. The first slash is optional.</summary>
    public static ObjectName Parse(string path)
    {
        var start = path.StartsWith('/') ? 1 : 0;
        var slash = path.IndexOf('/', start);
        return slash < 0 ? new(path[start..], "") : new(path[start..slash], path[(slash + 1)..]);
    }

    /// <summary>Whether S3 allows the name for a new bucket. A directory that was made through another interface is served whatever its name.</summary>
    public static bool IsValidBucket(string name) =>
        name.Length is >= 3 and <= 63
        && !name.AsSpan().ContainsAnyExcept(BucketCharacters)
        && name.Split('.') is var labels
        && labels.All(static label => label is [not '-', ..] and [.., not '-'])
        && !(labels.Length == 4 && labels.All(static label => label.All(char.IsAsciiDigit)));
}
