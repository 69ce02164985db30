namespace OrleansStore.Client.Http;

/// <summary>Adds headers to every request, for example those that a proxy in front of the store requires.</summary>
internal sealed class HeaderHandler(IReadOnlyDictionary<string, string> headers, HttpMessageHandler next) : DelegatingHandler(next)
{
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        foreach (var (name, value) in headers)
        {
            if (!request.Headers.Contains(name))
            {
                request.Headers.TryAddWithoutValidation(name, value);
            }
        }

        return base.SendAsync(request, cancellationToken);
    }
}
