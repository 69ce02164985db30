using OrleansStore.Storage.Postgres;

namespace OrleansStore.Storage.Tests.Postgres;

[Trait("Category", "Unit")]
public sealed class ConnectionTextTests
{
    [Theory]
    [InlineData("postgresql://store:secret@127.0.0.1/dc1?sslmode=require")]
    [InlineData("Host=127.0.0.1;Database=dc1;Password=a;secret=b")]
    public void Mistake_ShowsTheExpectedForm_AndNotTheInput(string text)
    {
        var mistake = PostgresConnectionText.FindMistake(text);

        Assert.Contains("Host=", mistake, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", mistake, StringComparison.OrdinalIgnoreCase);
    }
}
