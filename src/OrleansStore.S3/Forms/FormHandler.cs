using System.IO.Pipelines;
using System.Text;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.WebUtilities;
using OrleansStore.S3.Acls;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Tags;
using OrleansStore.S3.Targets;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Forms;

/// <summary>Writes an object from an HTML form, with the rights of the key that has signed its policy.</summary>
internal static class FormHandler
{
    private const int BufferBytes = 32 * 1024;

    public static async Task PostAsync(S3Exchange exchange)
    {
        var (fields, file) = exchange.Form!;
        var policy = FormPolicy.Parse(fields["policy"].ToString());
        policy.Require(fields, exchange.Name.Bucket, exchange.Time.GetUtcNow());
        await TranslateAsync(fields, exchange.Aborted);
        var (name, redirect) = (exchange.Name with { Key = fields["key"].ToString() }, RedirectOf(fields));
        var claims = BodyClaims.Read(fields) with { Sizes = policy.Sizes };
        var pipe = PipeReader.Create(file, new(bufferSize: BufferBytes));
        try
        {
            await using var body = new VerifiedBody(BodyClaims.OpenPayload(fields, new WireReader(pipe, exchange.Time), chunks: null), claims);
            await PutHandler.WriteAsync(exchange, name, body);
            exchange.FormBytes = body.Position;
        }
        finally
        {
            await pipe.CompleteAsync();
        }

        await AnswerAsync(exchange, name, redirect);
    }

    /// <summary>Adds the headers for the two fields that have other names.</summary>
    private static async Task TranslateAsync(IHeaderDictionary fields, CancellationToken cancellationToken)
    {
        if (fields.TryGetValue("acl", out var acl))
        {
            fields[CannedAcl.Header] = acl;
        }

        using var tagging = new MemoryStream(Encoding.UTF8.GetBytes(fields["tagging"].ToString()));
        if (await S3Xml.ReadAsync(tagging, TagSet.Root, cancellationToken) is { } document)
        {
            fields[TagSet.Header] = TagSet.Read(document, TagSet.MaxOfObject).Format();
        }
    }

    private static string? RedirectOf(IHeaderDictionary fields) =>
        ((string?)fields["success_action_redirect"] ?? fields["redirect"]) is not { Length: > 0 } text ? null
        : Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url.AbsoluteUri
        : throw S3Error.InvalidArgument.With("The field success_action_redirect must be an http or https URL.");

    private static async Task AnswerAsync(S3Exchange exchange, ObjectName name, string? redirect)
    {
        var (response, tag, status) = (exchange.Response, exchange.Response.Headers.ETag.ToString(), exchange.Headers["success_action_status"]);
        if (redirect is not null)
        {
            KeyValuePair<string, string?>[] query = [new("bucket", name.Bucket), new("key", name.Key), new("etag", tag)];
            (response.StatusCode, response.Headers.Location) = (StatusCodes.Status303SeeOther, QueryHelpers.AddQueryString(redirect, query));
            return;
        }

        var request = exchange.Http.Request;
        var location = $"{UriHelper.BuildAbsolute(request.Scheme, request.Host, path: request.Path).TrimEnd('/')}/{UriText.EncodePath(name.Key)}";
        (response.StatusCode, response.Headers.Location) = (status == "200" ? StatusCodes.Status200OK : StatusCodes.Status204NoContent, location);
        if (status == "201")
        {
            XElement[] content = [new("Location", location), new("Bucket", name.Bucket), new("Key", name.Key), new("ETag", tag)];
            await XmlAnswer.SendAsync(exchange.Request, StatusCodes.Status201Created, new XElement("PostResponse", content.AsEnumerable()));
        }
    }
}
