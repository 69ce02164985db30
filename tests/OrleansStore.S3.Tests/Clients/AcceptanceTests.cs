using OrleansStore.S3.Tests.Support;

namespace OrleansStore.S3.Tests.Clients;

[Trait("Category", "Slow")]
[Collection(SharedStore.Name)]
public sealed class AcceptanceTests(S3Store store)
{
    [BotoFact(needsScript: true)]
    public async Task EveryCaseOfTheAcceptanceScript_Holds()
    {
        var (code, output) = await Shell.RunAsync(
            $"python3 \"$SCRIPT\" {store.Endpoint} {S3Store.KeyId} {S3Store.Secret}", ("SCRIPT", BotoFactAttribute.Script));

        Assert.True(code == 0, output);
    }
}
