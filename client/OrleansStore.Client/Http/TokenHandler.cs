using System.Net;
using OrleansStore.Client.Credentials;

namespace OrleansStore.Client.Http;

/// <summary>Adds the token to every request. After a 401, it sends the request once more if the source has a different token.</summary>
/// <remarks>
/// The second request is the same message, so a write keeps its request id. Without a token, the handler throws <see cref="StoreException"/>, and the request
/// has had no effect.
/// </remarks>
internal sealed class TokenHandler(TokenSource tokens, HttpMessageHandler next) : DelegatingHandler(next)
{
    private volatile Tuple<string, string>? _header;

    /// <summary>Whether an exception from sending a request means that the provider was slow or has failed.</summary>
    public static bool IsWithoutToken(Exception exception) =>
        exception is StoreException { IsTransient: true, Code: ErrorCode.Unauthenticated or ErrorCode.Unavailable };

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var token = await AwaitProviderAsync(tokens.GetAsync(cancellationToken)).ConfigureAwait(false);
        var response = await SendWithAsync(token, request, cancellationToken).ConfigureAwait(false);
        if (!IsRefusalOfToken(response))
        {
            // The modes off and audit serve a request with an expired token, and only add the challenge.
            if (response.Headers.NonValidated.Contains("WWW-Authenticate"))
            {
                tokens.ReportIgnored(token);
            }

            return response;
        }

        var isReturned = false;
        try
        {
            isReturned = !await AwaitProviderAsync(tokens.TryRenewAsync(token, cancellationToken)).ConfigureAwait(false);
        }
        finally
        {
            if (!isReturned)
            {
                response.Dispose();
            }
        }

        if (isReturned)
        {
            return response;
        }

        request.Headers.Remove(HeaderNames.Authorization);
        token = await AwaitProviderAsync(tokens.GetAsync(cancellationToken)).ConfigureAwait(false);
        return await SendWithAsync(token, request, cancellationToken).ConfigureAwait(false);
    }

    // The store answers 429 instead of 401 after many failures from one address. The 429 of a proxy has another content type.
    private static bool IsRefusalOfToken(HttpResponseMessage response) => response.StatusCode == HttpStatusCode.Unauthorized
        || response is { StatusCode: HttpStatusCode.TooManyRequests, Content.Headers.ContentType.MediaType: "application/problem+json" };

    // A slow provider must not look like a slow endpoint, or like a write whose outcome is unknown.
    private static async ValueTask<T> AwaitProviderAsync<T>(ValueTask<T> waiting)
    {
        try
        {
            return await waiting.ConfigureAwait(false);
        }
        catch (OperationCanceledException e)
        {
            throw new StoreException(ErrorCode.Unavailable, "The token provider did not return a token in time.", isTransient: true, e);
        }
    }

    private Task<HttpResponseMessage> SendWithAsync(string token, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (_header is not { } header || !ReferenceEquals(header.Item1, token))
        {
            _header = header = Tuple.Create(token, $"Bearer {token}");
        }

        request.Headers.TryAddWithoutValidation(HeaderNames.Authorization, header.Item2);
        return base.SendAsync(request, cancellationToken);
    }
}
