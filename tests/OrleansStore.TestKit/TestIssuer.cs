using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Listening;

namespace OrleansStore.TestKit;

/// <summary>An OpenID Connect issuer on loopback. It signs tokens without the library that the store uses to validate them.</summary>
internal sealed class TestIssuer : IAsyncDisposable
{
    public const string Audience = "store";

    private readonly WebApplication _app;
    private int _fetches;

    public TestIssuer(ServerTls? tls = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0, endpoint => tls?.Protect(endpoint)));
        _app = builder.Build();
        _app.Run(AnswerAsync);
    }

    public string Url => $"{_app.Urls.First()}/realm";

    /// <summary>The published keys. New tokens use the last one.</summary>
    public List<(string Id, AsymmetricAlgorithm Key)> Keys { get; } = [("first", ECDsa.Create(ECCurve.NamedCurves.nistP256))];

    public string KeySet => new JsonObject { ["keys"] = new JsonArray([.. Keys.Select(Describe)]) }.ToJsonString();

    public bool IsDown { get; set; }

    /// <summary>Responses wait for this task.</summary>
    public Task Delay { get; set; } = Task.CompletedTask;

    /// <summary>Replaces the discovery document.</summary>
    public string? Discovery { get; set; }

    /// <summary>How often the discovery document was requested.</summary>
    public int Fetches => Volatile.Read(ref _fetches);

    public static string Encode(JsonObject part) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part.ToJsonString()));

    public Task StartAsync() => _app.StartAsync();

    public JsonObject ClaimsOf(string subject) =>
        new() { ["iss"] = Url, ["aud"] = Audience, ["sub"] = subject, ["exp"] = TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeSeconds() };

    public string Sign(JsonObject claims, (string Id, AsymmetricAlgorithm Key)? signer = null)
    {
        var (id, key) = signer ?? Keys[^1];
        var text = $"{Encode(new() { ["alg"] = key is RSA ? "RS256" : "ES256", ["kid"] = id })}.{Encode(claims)}";
        var signature = key is RSA rsa
            ? rsa.SignData(Encoding.ASCII.GetBytes(text), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : ((ECDsa)key).SignData(Encoding.ASCII.GetBytes(text), HashAlgorithmName.SHA256);
        return $"{text}.{Base64Url.EncodeToString(signature)}";
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static JsonObject Describe((string Id, AsymmetricAlgorithm Key) entry)
    {
        if (entry.Key is RSA rsa)
        {
            var numbers = rsa.ExportParameters(includePrivateParameters: false);
            return new() { ["kty"] = "RSA", ["kid"] = entry.Id, ["n"] = Text(numbers.Modulus), ["e"] = Text(numbers.Exponent) };
        }

        var point = ((ECDsa)entry.Key).ExportParameters(includePrivateParameters: false).Q;
        return new() { ["kty"] = "EC", ["kid"] = entry.Id, ["crv"] = "P-256", ["x"] = Text(point.X), ["y"] = Text(point.Y) };

        static string Text(byte[]? bytes) => Base64Url.EncodeToString(bytes);
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var isDiscovery = http.Request.Path == "/realm/.well-known/openid-configuration";
        Interlocked.Add(ref _fetches, isDiscovery ? 1 : 0);
        await Delay;
        http.Response.StatusCode = IsDown ? 502 : isDiscovery || http.Request.Path == "/realm/keys" ? 200 : 404;
        await http.Response.WriteAsync(isDiscovery
            ? Discovery ?? new JsonObject { ["issuer"] = Url, ["jwks_uri"] = $"{Url}/keys" }.ToJsonString()
            : KeySet);
    }
}
