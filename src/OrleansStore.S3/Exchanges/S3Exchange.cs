using System.Globalization;
using System.Security.Claims;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Signatures;
using OrleansStore.S3.Targets;
using OrleansStore.S3.Xml;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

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

    public S3Target Target => target;

    public ObjectName Name => target.Object;

    public IHeaderDictionary Headers => Http.Request.Headers;

    public HttpResponse Response => Http.Response;

    public CancellationToken Aborted => Http.RequestAborted;

    public TimeProvider Time => time;

    public ClaimsPrincipal Principal => context.Principal;

    /// <summary>Verifies the chunks of the body; null unless the request has a signature of version 4.</summary>
    public ChunkSignatures? Chunks { get; init; }

    /// <summary>Whether the server has had a reason to send <c>100 Continue</c>.</summary>
    public bool HasAskedForBody => _body is { IsStarted: true } && Headers.ContentLength != 0;

    /// <summary>The bytes of the request's body that were read, without their framing.</summary>
    public long ReceivedBytes => _body?.Position ?? 0;

    /// <summary>The bytes of an object that were sent.</summary>
    public long SentBytes { get; set; }

    /// <summary>Formats a time for XML. Headers have only whole seconds, and clients compare the two.</summary>
    public static string FormatTime(DateTimeOffset value) => value.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'.000Z'", CultureInfo.InvariantCulture);

    public ValueTask<TResult> ExecuteAsync<TResult>(StoreRequest<TResult> request) => store.ExecuteAsync(request, context, Aborted);

    /// <summary>Opens the body of an object or a part. The exchange disposes of it.</summary>
    public VerifiedBody OpenUpload(BodyClaims claims) =>
        claims.Length > FileLimits.MaxFileBytes ? throw S3Error.EntityTooLarge.With($"The body has {claims.Length} bytes, but the limit is 5 TiB.")
        : claims.Length is null && Headers.TransferEncoding.Count == 0 ? throw S3Error.MissingContentLength.With("An upload needs the header Content-Length.")
        : OpenBody(claims);

    /// <summary>Reads and verifies a body of XML; null if it is empty.</summary>
    public Task<XElement?> ReadXmlAsync(string root, BodyClaims claims) =>
        S3Xml.ReadAsync(OpenBody(claims), root, Aborted, reserve: bytes => request.Answer.Cover(bytes, mayRefuse: true));

    /// <summary>Creates the element that names the owner of something. Objects have no owners here, so it names the caller.</summary>
    public XElement Owner(string element = "Owner")
    {
        var name = Principal.Identity?.Name ?? AccessUser.AnonymousName;
        return S3Xml.Element(element, S3Xml.Element("ID", name), S3Xml.Element("DisplayName", name));
    }

    /// <summary>Creates the only ACL that buckets and objects have: full control for the <see cref="Owner"/>.</summary>
    public XElement PrivateAcl()
    {
        XNamespace schema = "http://www.w3.org/2001/XMLSchema-instance";
        var grantee = Owner("Grantee");
        grantee.Add(new XAttribute(XNamespace.Xmlns + "xsi", schema), new XAttribute(schema + "type", "CanonicalUser"));
        var grant = S3Xml.Element("Grant", grantee, S3Xml.Element("Permission", "FULL_CONTROL"));
        return S3Xml.Element("AccessControlPolicy", Owner(), S3Xml.Element("AccessControlList", grant));
    }

    public Task AnswerAsync(XElement document) => XmlAnswer.SendAsync(request, StatusCodes.Status200OK, document);

    public ValueTask DisposeAsync() => _body?.DisposeAsync() ?? default;

    private VerifiedBody OpenBody(BodyClaims claims) =>
        _body = new VerifiedBody(BodyClaims.OpenPayload(Headers, new WireReader(Http.Request.BodyReader, time), Chunks), claims);
}
