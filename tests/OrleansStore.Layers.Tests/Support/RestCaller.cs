using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace OrleansStore.Layers.Tests.Support;

/// <summary>Calls a store as a program in another language does.</summary>
internal sealed class RestCaller(Uri address) : IDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = address, DefaultRequestHeaders = { { "OrleansStore-Timeout", "30000" } } };

    public void Dispose() => _http.Dispose();

    /// <summary>Sends a transaction, in which apostrophes stand for quotes.</summary>
    public Task<Answer> TransactAsync(string body, params (string Name, string Value)[] headers) =>
        SendAsync("POST", "/v1/txn", body.Replace('\'', '"'), headers);

    public async Task<Answer> SendAsync(string method, string path, string? body = null, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = body is null ? null : new StringContent(body, Encoding.UTF8) };
        Array.ForEach(headers, header => request.Headers.TryAddWithoutValidation(header.Name, header.Value));
        using var response = await _http.SendAsync(request);
        return new Answer((int)response.StatusCode, await response.Content.ReadAsStringAsync(), response.Headers);
    }

    internal sealed record Answer(int Status, string Text, HttpResponseHeaders Headers)
    {
        public JsonElement Json => JsonElement.Parse(Text, new JsonDocumentOptions { MaxDepth = 200 });

        /// <summary>The status and the code of a problem.</summary>
        public string Problem => Status < 400 ? Text : $"{Status} {Json.GetProperty("code")}";

        /// <summary>The results of a transaction, with apostrophes for quotes.</summary>
        public string Results => Status == 200 ? Json.GetProperty("results").GetRawText().Replace('"', '\'') : Text;
    }
}
