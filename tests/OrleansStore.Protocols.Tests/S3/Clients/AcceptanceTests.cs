using OrleansStore.S3.Tests.Support;

namespace OrleansStore.S3.Tests.Clients;

[Trait("Category", "Slow")]
public sealed class AcceptanceTests(S3Fixture store) : IClassFixture<S3Fixture>
{
    [BotoFact]
    public async Task EveryCaseOfTheAcceptanceScript_Holds()
    {
        var (code, output) = await Shell.RunAsync(
            $"python3 \"$SCRIPT\" {store.Endpoint} {S3Fixture.KeyId} {S3Fixture.Secret}", ("SCRIPT", Repository.PathOf("tests/checks/s3check.py")));

        Assert.True(code == 0, output);
    }
}
