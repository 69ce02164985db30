using System.Text;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Watches;

/// <summary>Writes watches as request targets.</summary>
internal static class WatchTarget
{
    /// <summary>The target of a watch.</summary>
    /// <param name="request">The watch request.</param>
    /// <param name="token">The token to resume from; null to start from the beginning.</param>
    public static string Of(WatchRequest request, string? token)
    {
        var target = new StringBuilder("/v1/watch?")
            .Append(request.Range.Namespace == NamespaceId.Files ? "files=true" : request.IncludeValues ? "values=true" : "values=false");
        target.Append(request.IncludePrevious ? "&previous=true" : "");
        if (request.Range.IsOneKey)
        {
            Append(target, "key", request.Range.Start);
        }
        else
        {
            Append(target, "start", request.Range.Start);
            Append(target, "end", request.Range.End);

            // The bounds already select the keys. The prefix shows the store whether they share a bucket.
            Append(target, "prefix", request.Prefix);
        }

        return token is not null ? target.Append("&from=").Append(token).ToString()
            : request.FromRevision != Revision.None ? target.Append("&revision=").Append(request.FromRevision).ToString()
            : request.Initial ? target.Append("&initial=true").ToString()
            : target.ToString();
    }

    private static void Append(StringBuilder target, string name, ReadOnlyMemory<byte> bytes)
    {
        if (!bytes.IsEmpty)
        {
            target.Append('&').Append(name).Append('=').Append(PercentEncoding.Encode(bytes.Span));
        }
    }
}
