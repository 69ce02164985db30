using System.Net;

namespace OrleansStore.Extensions.Tests;

/// <summary>The programs on the pages of the packages, each compiled and run as a process.</summary>
[Trait("Category", "Slow")]
public sealed class ReadmeTests : StoreTest
{
    [Theory]
    [InlineData("OrleansStore.DistributedLock/README.md", "the lock is taken")]
    [InlineData("OrleansStore.Documents/README.md", "found Ada")]
    [InlineData("OrleansStore.Queues/README.md", "welcome, Ada")]
    [InlineData("OrleansStore.Testing/README.md", "the session has expired")]
    public async Task ConsoleProgram_PrintsItsResult(string page, string expected)
    {
        using var program = new ReadmeProgram();
        await program.CompileAsync(page, Store.Address);

        Assert.Equal(expected, await program.RunAsync());
    }

    [Fact]
    public async Task WebProgram_KeepsSessions_AndFollowsItsConfiguration()
    {
        string[] usings = ["AspNetCore.Builder", "AspNetCore.Http", "Extensions.Configuration", "Extensions.DependencyInjection"];
        using var program = new ReadmeProgram();
        await program.CompileAsync("OrleansStore.Extensions/PACKAGE.md", generated: string.Concat(usings.Select(name => $"global using Microsoft.{name};")));
        await PutAsync("config/billing", """{"Billing": {"Currency": "EUR"}}""");
        using var browser = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{FreePorts.Take()}") };

        program.Start($"--urls={browser.BaseAddress}", $"--ConnectionStrings:orleansstore={Patient}", "--Logging:LogLevel:Default=Error");

        await Until.TrueAsync("the program is healthy", () => IsHealthyAsync(browser), seconds: 120);
        Assert.Equal("visit 1, prices in EUR", await browser.GetStringAsync("/"));
        Assert.Equal("visit 2, prices in EUR", await browser.GetStringAsync("/"));
        await PutAsync("config/billing", """{"Billing": {"Currency": "USD"}}""");
        await Until.TrueAsync("the currency has changed", async () => (await browser.GetStringAsync("/")).EndsWith("USD", StringComparison.Ordinal));
    }

    private static async Task<bool> IsHealthyAsync(HttpClient browser)
    {
        try
        {
            using var response = await browser.GetAsync("/health");
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
