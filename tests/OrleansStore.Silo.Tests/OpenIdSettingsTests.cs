using OrleansStore.Http;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class OpenIdSettingsTests
{
    private const string Two = "--oidc-issuer https://a.example/ --oidc-audience one --oidc-issuers https://b.example=two";

    [Fact]
    public void EachIssuer_GetsItsOwnFile()
    {
        using var folder = new TestFolder();
        using var authority = new TestAuthority();
        var path = folder.Child("ca.pem");
        File.WriteAllText(path, authority.Pem);
        var flags = $"{Two} --oidc-authorities https://a.example={path} --oidc-key-files";

        var (first, others) = Reading.Settings($"{flags} https://b.example/={path}").OpenId;

        Assert.Equal(new OpenIdOptions("https://a.example/", "one") { AuthorityPath = path }, first);
        Assert.Equal(new OpenIdOptions("https://b.example", "two") { KeyPath = path }, Assert.Single(others));
        Assert.Contains("both an authority and a key file", Reading.Complaint($"{flags} https://a.example={path}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--oidc-issuers https://b.example", "its form is URL=AUDIENCE")]
    [InlineData("--oidc-issuers http://b.example=two", "http is allowed only on loopback")]
    [InlineData(Two + ",https://b.example/=three", "repeats the issuer https://b.example")]
    [InlineData(Two + ",https://a.example=three", "repeats the issuer https://a.example")]
    [InlineData(Two + " --oidc-key-files https://c.example=keys", "https://c.example is not an issuer")]
    [InlineData(Two + " --oidc-authorities https://b.example=missing.pem", "Cannot read missing.pem")]
    public void Mistake_IsReported(string arguments, string expected) => Assert.Contains(expected, Reading.Complaint(arguments), StringComparison.Ordinal);
}
