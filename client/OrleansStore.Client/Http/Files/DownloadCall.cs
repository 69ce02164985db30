using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Http.Endpoints;
using OrleansStore.Client.Http.Requests;
using OrleansStore.Client.Pipeline;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Files;

/// <summary>Starts to read a file from an offset. The call ends with the headers, and its result owns the body.</summary>
internal sealed class DownloadCall(CallEnvironment environment, string path, long offset, ReadOptions options) : ReadCall<IFileDownload?>
{
    private readonly string _target = FileTarget.Of(path).Add("version", options.Revision?.Value).AddConsistency(options).ToString();
    private Endpoint? _endpoint;

    public override string Operation => "file-get";

    public override HttpRequestMessage CreateMessage(Endpoint endpoint)
    {
        _endpoint = endpoint;
        var message = new HttpRequestMessage(HttpMethod.Get, endpoint.Address(_target));
        message.Headers.Range = offset > 0 ? new(offset, null) : null;
        return message;
    }

    protected override bool IsAnswer(HttpStatusCode status) => status is HttpStatusCode.OK or HttpStatusCode.PartialContent;

    protected override async ValueTask<IFileDownload?> ReadAnswerAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var content = response.Content;
        var (start, size) = response.StatusCode == HttpStatusCode.OK
            ? (0, content.Headers.ContentLength)
            : (content.Headers.ContentRange?.From, content.Headers.ContentRange?.Length);
        var file = new StoreFileInfo
        {
            Path = path,
            Size = start == offset && size is { } known ? known : throw new FormatException("The response does not have the requested range."),
            Revision = GetCall.RevisionOf(response),
            Crc32C = FileText.ParseChecksum(Find(response, FileText.ChecksumHeader)),
            Modified = JsonFields.ToTime(Find(response, FileText.ModifiedHeader)),
            Metadata = FileText.ParseMetadata(Find(response, FileText.MetadataHeader)),
            ContentType = GetCall.ContentTypeOf(response),
            ExpiresAt = GetCall.ExpiryOf(response),
            Lease = GetCall.LeaseOf(response),
        };
        var body = await content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);

        // The response is disposed of when the attempt ends, and must not take its body along.
        response.Content = null;
        return new HttpDownload(environment, _endpoint!, file, body);
    }

    protected override bool TryAnswer(Problem problem, out IFileDownload? answer)
    {
        answer = null;
        return problem.Code == ErrorCode.NotFound;
    }

    private static string Find(HttpResponseMessage response, string header) =>
        response.Headers.NonValidated.TryGetValues(header, out var values) ? values.ToString() : "";
}
