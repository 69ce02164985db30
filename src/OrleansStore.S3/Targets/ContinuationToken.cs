using System.Buffers.Text;
using System.Text;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Targets;

/// <summary>The position after a page: its last key or prefix, in a form that needs no escaping. It is valid in every datacenter.</summary>
internal static class ContinuationToken
{
    public static string Encode(string last) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(last));

    /// <summary>Returns the position; null if the token is absent or empty.</summary>
    public static string? Decode(string? token) =>
        string.IsNullOrEmpty(token) ? null
        : Base64Url.IsValid(token) ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(token))
        : throw S3Error.InvalidArgument.With("The continuation token is not one that this server has returned.");
}
