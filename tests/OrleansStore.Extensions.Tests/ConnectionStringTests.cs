using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using OrleansStore.Client;

namespace OrleansStore.Extensions.Tests;

[Trait("Category", "Unit")]
public sealed class ConnectionStringTests
{
    [Theory]
    [InlineData("http://127.0.0.1:1,http://127.0.0.1:2;Token=secret;Timeout=1.5")]
    [InlineData("Endpoints=http://127.0.0.1:1/, http://127.0.0.1:2/;Token=secret;Timeout=1.5;")]
    [InlineData(" timeout = 1.5 ;\r\n TOKEN='secret'; endpoints=\"HTTP://127.0.0.1:1,http://127.0.0.1:2,\"\n")]
    public void Settings_AreRead_HoweverTheyAreSpelled(string text)
    {
        var options = Parse(text);

        Assert.Equal([new("http://127.0.0.1:1"), new Uri("http://127.0.0.1:2")], options.Endpoints);
        Assert.Equal(("secret", TimeSpan.FromSeconds(1.5)), (options.Token, options.Timeout));
    }

    [Theory]
    [InlineData("127.0.0.1:1", "Write it as")]
    [InlineData("Endpoints=localhost:1", "Endpoint 1 is not an address")]
    [InlineData("Token=secret", "no Endpoints")]
    [InlineData("http://127.0.0.1:1,Token=secret", "Endpoint 2 is not an address")]
    [InlineData("http://127.0.0.1:1;secret;Timeout=1", "unknown setting")]
    [InlineData("http://127.0.0.1:1;Password=secret", "unknown setting")]
    [InlineData("http://127.0.0.1:1;Timeout=1,5", "number of seconds")]
    [InlineData("http://127.0.0.1:1;Timeout=5000", "number of seconds")]
    [InlineData("http://127.0.0.1:1;CA=missing.pem", "cannot be read")]
    public void Mistake_IsExplained_WithoutTheToken(string text, string expected)
    {
        var error = Assert.Throws<ArgumentException>(() => Parse(text));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void RandomText_IsParsedOrRefused()
    {
        var random = new Random(33);
        string[] parts = ["Endpoints", "http://127.0.0.1:1", "Token", "Timeout", "=", "=", ";", ";", ",", "'", "\"", " ", "\0", "1", "é", "{"];
        for (var round = 0; round < 1000; round++)
        {
            var text = string.Concat(random.GetItems(parts, random.Next(8)));

            Assert.True(Record.Exception(() => Parse(text)) is null or ArgumentException or OptionsValidationException, text);
        }
    }

    [Fact]
    public async Task Files_SupplyTheTokenAndTheAuthorities()
    {
        using var folder = new TestFolder();
        using var authority = new TestAuthority();
        await File.WriteAllTextAsync(folder.Child("ca.pem"), authority.Pem);
        await File.WriteAllTextAsync(folder.Child("token"), "\uFEFFsecret\r\n");

        var options = Parse($"https://127.0.0.1:1;CA={folder.Child("ca.pem")};TokenFile={folder.Child("token")}");

        Assert.Equal("secret", await options.TokenProvider!(default));
        Assert.Equal(authority.Certificate.Thumbprint, Assert.Single(options.TrustedAuthorities).Thumbprint);
        Assert.Throws<ArgumentException>(() => Parse($"https://127.0.0.1:1;CA={folder.Child("token")}"));
    }

    [Fact]
    public void Registration_IsRefused_WithoutAConnectionString_AndWithTwo()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);

        Assert.Contains("ConnectionStrings__shop", Assert.Throws<InvalidOperationException>(() => builder.AddOrleansStore("shop")).Message);
        builder.Configuration["ConnectionStrings:shop"] = "http://127.0.0.1:1";
        builder.AddOrleansStore("shop");
        Assert.Throws<InvalidOperationException>(() => builder.Services.AddOrleansStore("http://127.0.0.1:2"));
    }

    private static StoreClientOptions Parse(string text)
    {
        using var services = new ServiceCollection().AddOrleansStore(text).Services.BuildServiceProvider();
        return services.GetRequiredService<IOptions<StoreClientOptions>>().Value;
    }
}
