using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Http.Authentication;
using OrleansStore.Http.Hosting;
using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Access;

[Trait("Category", "Slow")]
public sealed class SeveralIssuersTests(AccessFixture store) : IAsyncLifetime, IClassFixture<AccessFixture>
{
    private readonly FakeTimeProvider _time = new();
    private readonly string _subject = $"system:serviceaccount:{Guid.NewGuid()}";

    private TestFolder Folder { get; } = new();

    private TestIssuer Company { get; } = new();

    private TestIssuer Cluster { get; } = new();

    public Task InitializeAsync() => Task.WhenAll(Company.StartAsync(), Cluster.StartAsync());

    public async Task DisposeAsync()
    {
        await Company.DisposeAsync();
        await Cluster.DisposeAsync();
        Folder.Dispose();
    }

    [Fact]
    public async Task EqualSubjects_OfTwoIssuers_AreDifferentUsers()
    {
        await using var host = await StartAsync(OptionsOf(Cluster));
        var (ofCompany, ofCluster) = (TokenOf(Company), TokenOf(Cluster));

        var person = await LinkAsync(issuer: null);
        Assert.Equal((person.Name, "401"), (await IdentifyAsync(host, ofCompany), await IdentifyAsync(host, ofCluster)));
        var program = await LinkAsync($"{Cluster.Url}/");
        Assert.Equal((person.Name, program.Name), (await IdentifyAsync(host, ofCompany), await IdentifyAsync(host, ofCluster)));
        await store.RevokeAsync(person);
        Assert.Equal(("401", program.Name), (await IdentifyAsync(host, ofCompany), await IdentifyAsync(host, ofCluster)));
        Assert.Equal((await LinkAsync(Company.Url)).Name, await IdentifyAsync(host, ofCompany));
    }

    [Fact]
    public async Task Token_NeedsTheKeyAndTheAudienceOfTheIssuerThatItNames()
    {
        await using var host = await StartAsync(OptionsOf(Cluster) with { Audience = "other" });
        var (person, _) = (await LinkAsync(issuer: null), await LinkAsync(Cluster.Url));
        Assert.Equal(person.Name, await IdentifyAsync(host, TokenOf(Company)));
        JsonNode?[] names = [null, 7, $"{Company.Url}2", new JsonArray(Company.Url, Cluster.Url), new JsonObject()];

        // The keys of both issuers have the same id.
        foreach (var token in names.Select(WithIssuer).Concat([Cluster.Sign(Company.ClaimsOf(_subject)), TokenOf(Cluster), "a.b.c", "a.b.", "e30.%.", ".. x"]))
        {
            Assert.Equal((token, "401"), (token, await IdentifyAsync(host, token)));
        }

        string WithIssuer(JsonNode? name)
        {
            var claims = Company.ClaimsOf(_subject);
            claims["iss"] = name;
            return Company.Sign(claims);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task KeyFile_ReplacesTheIssuer_AndIsReadAgainForANewKey(bool isPem)
    {
        await WriteKeysAsync();
        await using var host = await StartAsync(OptionsOf(Cluster) with { KeyPath = Folder.Child("keys") });
        var (user, old) = (await LinkAsync(Cluster.Url), TokenOf(Cluster));
        Assert.Equal(user.Name, await IdentifyAsync(host, old));

        Cluster.Keys[0] = ("second", RSA.Create(2048));
        await WriteKeysAsync();
        _time.Advance(IssuerKeys.MinInterval);

        Assert.Equal((user.Name, "401"), (await IdentifyAsync(host, TokenOf(Cluster)), await IdentifyAsync(host, old)));
        Assert.Equal(0, Cluster.Fetches);

        Task WriteKeysAsync() => File.WriteAllTextAsync(Folder.Child("keys"), isPem ? Cluster.Keys[0].Key.ExportSubjectPublicKeyInfoPem() : Cluster.KeySet);
    }

    [Fact]
    public async Task WrongAuthority_StopsOnlyItsIssuer_UntilTheFileIsCorrected()
    {
        using TestAuthority right = new(), wrong = new();
        var (chain, key) = right.Issue("localhost");
        await Task.WhenAll(File.WriteAllTextAsync(Folder.Child("pem"), chain + key), File.WriteAllTextAsync(Folder.Child("ca"), wrong.Pem));
        using var tls = new HttpTlsOptions(Folder.Child("pem"), Folder.Child("pem")).Load("issuer", NullLoggerFactory.Instance, TimeProvider.System);
        await using var issuer = new TestIssuer(tls);
        await issuer.StartAsync();
        await using var host = await StartAsync(OptionsOf(issuer) with { AuthorityPath = Folder.Child("ca") });
        var (person, program) = (await LinkAsync(issuer: null), await LinkAsync(issuer.Url));
        Assert.Equal((person.Name, "503"), (await IdentifyAsync(host, TokenOf(Company)), await IdentifyAsync(host, TokenOf(issuer))));

        await File.WriteAllTextAsync(Folder.Child("ca"), right.Pem);
        _time.Advance(IssuerKeys.MinInterval);

        Assert.Equal(program.Name, await IdentifyAsync(host, TokenOf(issuer)));
    }

    [Fact]
    public void KeyFile_MayBeASingleWebKey_OrAnRsaBlock()
    {
        using var key = RSA.Create(2048);
        var modulus = System.Buffers.Text.Base64Url.EncodeToString(key.ExportParameters(includePrivateParameters: false).Modulus);

        Assert.Single(IssuerKeyParser.ParseFile($$"""{"kty":"RSA","e":"AQAB","n":"{{modulus}}"}""", "keys"));
        Assert.Single(IssuerKeyParser.ParseFile(key.ExportRSAPublicKeyPem(), "keys"));
    }

    [Fact]
    public void DamagedKeyFile_IsParsedOrRefusedByItsName()
    {
        var (key, random) = (Cluster.Keys[0].Key, new Random(48));
        var pem = key.ExportSubjectPublicKeyInfoPem() + "\n";
        Assert.All(
            ["", "{}", key.ExportPkcs8PrivateKeyPem(), string.Concat(Enumerable.Repeat(pem, IssuerKeyParser.MaxKeysInFile + 1))],
            text => Assert.Throws<ArgumentException>(() => IssuerKeyParser.ParseFile(text, "keys")));
        for (var i = 0; i < 400; i++)
        {
            var text = (i % 2 == 0 ? pem : Cluster.KeySet).ToCharArray();
            text[random.Next(text.Length)] = "Az0{[\"-"[random.Next(7)];
            var failure = Record.Exception(() => IssuerKeyParser.ParseFile(new string(text), "keys"));
            Assert.True(failure is null || failure.Message.StartsWith("keys ", StringComparison.Ordinal), $"{new string(text)}: {failure}");
        }
    }

    private static OpenIdOptions OptionsOf(TestIssuer issuer) => new(issuer.Url, TestIssuer.Audience);

    /// <summary>Returns the name of the token's user, or the status of the refusal.</summary>
    private static async Task<string> IdentifyAsync(TestHost host, string token) =>
        await host.GetAsync("/v1/access/whoami", AccessFixture.Bearer(token)) is var reply && reply.Status == 200 ? reply.Member("user")! : $"{reply.Status}";

    private string TokenOf(TestIssuer issuer) => issuer.Sign(issuer.ClaimsOf(_subject));

    private Task<TestUser> LinkAsync(string? issuer) =>
        store.CreateUserAsync(credential: $""","kind":"openid","subject":"{_subject}" """ + (issuer is null ? "" : $""","issuer":"{issuer}" """));

    private Task<TestHost> StartAsync(OpenIdOptions second) =>
        TestHost.StartAsync(store.Store, new() { OpenId = OptionsOf(Company), OpenIdIssuers = [second], MaxAuthenticationFailures = 1000 }, time: _time);
}
