using System.Globalization;
using System.Security.Claims;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Requests;
using OrleansStore.Http;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Signatures;
using OrleansStore.S3.Targets;
using OrleansStore.S3.Xml;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Work;

namespace OrleansStore.S3.Exchanges;

/// <summary>One authenticated request and its response.</summary>
/// <param name="request">The request, with its admission slot and its memory.</param>
/// <param name="target">The bucket, key and query.</param>
/// <param name="store">The keyspace of the caller's key.</param>
/// <param name="context">The caller, and the timeout of each request to the store.</param>
/// <param name="time">The clock.</param>
internal sealed class S3Exchange(Exchange request, S3Target target, IStoreService store, RequestContext context, TimeProvider time) : IAsyncDisposable
{
    private VerifiedBody? _body;

    public Exchange Request => request;

    public HttpContext Http => request.Http;

    public FanOut FanOut => store.FanOut;

    public RouteHint? Route => store.FindRoute(default);

    public S3Target Target => target;

    public ObjectName Name => target.Object;

    /// <summary>The headers of the request, or the fields of its form.</summary>
    public IHeaderDictionary Headers => Form?.Fields ?? Http.Request.Headers;

    public HttpResponse Response => Http.Response;

    public CancellationToken Aborted => Http.RequestAborted;

    public TimeProvider Time => time;

    public ClaimsPrincipal Principal => context.Principal;

    /// <summary>Verifies the chunks of the body; null unless the request has a signature of version 4.</summary>
    public ChunkSignatures? Chunks { get; init; }

    /// <summary>The form of a PostObject request; null for other operations.</summary>
    public PostedForm? Form { get; init; }

    public required StoreEncryption Encryption { get; init; }

    public required RecentSettings RecentSettings { get; init; }

    public required string Keyspace { get; init; }

    /// <summary>The version that the request names; null for the current object.</summary>
    public VersionId? Version => VersionHeaders.Parse(target[VersionHeaders.Parameter]);

    /// <summary>Whether the bucket is in the keyspace that requests without a key see.</summary>
    public bool IsInDefaultKeyspace { get; init; }

    /// <summary>Whether the operator allows the bucket and its objects to be public.</summary>
    public bool IsPublishable { get; init; }

    public Publication Publication { get; set; }

    /// <summary>Whether the request is a read that everyone may make.</summary>
    public bool IsPublic => Publication != Publication.None;

    /// <summary>Whether the server has had a reason to send <c>100 Continue</c>.</summary>
    public bool HasAskedForBody => Form is not null || (_body is { IsStarted: true } && Headers.ContentLength != 0);

    /// <summary>The bytes of the request's body that were read, without their framing.</summary>
    public long ReceivedBytes => _body?.Position ?? FormBytes;

    /// <summary>The size of the file that was stored from the <see cref="Form"/>.</summary>
    public long FormBytes { get; set; }

    /// <summary>The bytes of an object that were sent.</summary>
    public long SentBytes { get; set; }

    /// <summary>Whether one of the request's writes has taken effect. No later failure may then be reported as a refusal.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>Formats a time for XML. Headers have only whole seconds, and clients compare the two.</summary>
    public static string FormatTime(DateTimeOffset value) => value.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'.000Z'", CultureInfo.InvariantCulture);

    public ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request) =>
        request is NameRequest or DeleteNamesRequest or AbortUploadRequest or SetVersionRuleRequest { IsDryRun: false }
            ? WriteAsync(request)
            : store.ExecuteAsync(request, context, Aborted);

    /// <summary>Opens the body of an object or a part. The exchange disposes of it.</summary>
    public VerifiedBody OpenUpload(BodyClaims claims) =>
        claims.Length > FileLimits.MaxFileBytes ? throw S3Error.EntityTooLarge.With($"The body has {claims.Length} bytes, but the limit is 5 TiB.")
        : claims.Length is null && Headers.TransferEncoding.Count == 0 ? throw S3Error.MissingContentLength.With("An upload needs the header Content-Length.")
        : OpenBody(claims);

    /// <summary>Reads and verifies a body of XML; null if it is empty.</summary>
    public Task<XElement?> ReadXmlAsync(string root, BodyClaims claims) =>
        S3Xml.ReadAsync(OpenBody(claims), root, Aborted, reserve: bytes => request.Answer.Cover(bytes, mayRefuse: true));

    public async Task<XElement> RequireXmlAsync(string root) =>
        await ReadXmlAsync(root, BodyClaims.Read(Headers)) ?? throw S3Error.MalformedXml.With($"The request needs a body with the element {root}.");

    /// <summary>Creates the element that names the owner of something. Objects have no owners here, so it names the caller.</summary>
    public XElement Owner(string element = "Owner")
    {
        var name = Principal.Identity?.Name ?? AccessUser.AnonymousName;
        return S3Xml.Element(element, S3Xml.Element("ID", name), S3Xml.Element("DisplayName", name));
    }

    public void RequirePublishable()
    {
        if (!IsPublishable)
        {
            throw S3Error.AccessDenied.With(
                $"The bucket '{Name.Bucket}' must not be public. An operator can allow that in the keyspace 'default' with --s3-public-buckets.");
        }
    }

    public Task AnswerAsync(XElement document) => XmlAnswer.SendAsync(request, StatusCodes.Status200OK, document);

    public ValueTask DisposeAsync() => _body?.DisposeAsync() ?? default;

    private VerifiedBody OpenBody(BodyClaims claims) =>
        _body = new VerifiedBody(BodyClaims.OpenPayload(Headers, new WireReader(Http.Request.BodyReader, time), Chunks), claims);

    private async ValueTask<TResult> WriteAsync<TResult>(StoreRequest<TResult> write)
    {
        var result = await store.ExecuteAsync(write, context, Aborted);
        HasWritten = true;
        return result;
    }
}
