using System.Buffers;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http;
using OrleansStore.Http.Budgets;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Exchanges;

/// <summary>Sends XML documents as responses.</summary>
internal static class XmlAnswer
{
    private const string ContentType = "application/xml";

    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(10);

    /// <summary>Sends a document. After <see cref="KeepAliveAsync"/> has started the response, the status stays 200, even for an error.</summary>
    public static async Task SendAsync(Exchange request, int status, XElement document)
    {
        var (http, response, bytes) = (request.Http, request.Response, S3Xml.Write(document));
        request.Leave();
        request.Answer.Cover(bytes.Length, mayRefuse: status == StatusCodes.Status200OK && HttpMethods.IsGet(request.Method));
        if (!response.HasStarted)
        {
            (response.StatusCode, response.ContentType, response.ContentLength) = (status, ContentType, S3Xml.Declaration.Length + bytes.Length);
            if (HttpMethods.IsHead(http.Request.Method))
            {
                return;
            }

            await StartAsync(http);
        }

        await new PacedOutput(http, request.Facade.Answers).WriteAsync(bytes);
    }

    /// <summary>Waits for work that may outlast the client's read timeout. As S3 does, it answers 200 early and then sends spaces.</summary>
    public static async Task<T> KeepAliveAsync<T>(HttpContext http, Task<T> work, TimeProvider time)
    {
        while (true)
        {
            await ((Task)work.WaitAsync(KeepAliveInterval, time))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            if (work.IsCompleted)
            {
                return await work;
            }

            if (!http.Response.HasStarted)
            {
                http.Response.ContentType = ContentType;
                await StartAsync(http);
            }

            // These calls are not cancelled, because the request must outlive the work. The work ends when the client disconnects.
            http.Response.BodyWriter.Write(" "u8);
            await http.Response.BodyWriter.FlushAsync(CancellationToken.None);
        }
    }

    private static async Task StartAsync(HttpContext http)
    {
        await http.Response.StartAsync(CancellationToken.None);
        http.Response.BodyWriter.Write(S3Xml.Declaration.Span);
    }
}
