using OrleansStore.Storage.Databases;

namespace OrleansStore.Storage.Tests.Postgres;

[Trait("Category", "Unit")]
public sealed class DatabaseOriginTests
{
    [Theory]
    [InlineData("7/5/1/alone", "7/5/1/alone", null)]
    [InlineData("7/5/1/synchronous", "7/5/1/alone", null)]
    [InlineData("7/5/1/synchronous", "7/5/2/alone", "from timeline 1 to 2")]
    [InlineData("7/5/1/alone", "7/5/2/alone", "from timeline 1 to 2")]
    [InlineData("7/5/2/alone", "7/5/1/alone", "from timeline 2 to 1")]
    [InlineData("7/5/1/alone", "7/6/1/alone", "a copy")]
    [InlineData("7/5/1/alone", "8/5/1/alone", "a copy")]
    [InlineData("7/5/1/alone", "0/5/0/alone", null)]
    [InlineData("0/5/0/alone", "7/5/2/alone", null)]
    [InlineData("7/5/0/alone", "8/5/0/alone", "a copy")]
    [InlineData("0/5/0/alone", "0/6/0/alone", "a copy")]
    [InlineData("what a later release writes", "8/5/1/alone", null)]
    public void Doubt_IsWhereCommitsMayBeLost(string before, string now, string? doubt)
    {
        var found = DatabaseOrigin.FindSuspicion(DatabaseOrigin.Parse(before), DatabaseOrigin.Parse(now));
        Assert.Equal(doubt is null, found is null);
        Assert.Contains(doubt ?? string.Empty, found ?? string.Empty, StringComparison.Ordinal);
        Assert.Equal(now, DatabaseOrigin.Parse(now).ToString());
    }
}
