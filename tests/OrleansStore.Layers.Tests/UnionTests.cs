using System.Text.Json.Serialization;

namespace OrleansStore.Layers.Tests;

/// <summary>Documents and jobs can have unions.</summary>
[Trait("Category", "Quick")]
public sealed class UnionTests(LayerStore fixture) : IClassFixture<LayerStore>
{
    private readonly IStore _store = fixture.NewView();

    [Fact]
    public async Task Document_WithAUnion_IsStoredAndUpdated()
    {
        var payments = await _store.OpenCollectionAsync<Payment>("payments", indexes => indexes.Index("cents", payment => payment.Cents));
        await payments.PutAsync("1", new Payment(5, new Card("4111")));

        await payments.UpdateAsync("1", payment => payment with { By = new Transfer("DE") });

        Assert.Equal(new Payment(5, new Transfer("DE")), (await payments.By("cents").Equal(5).FirstOrDefaultAsync())!.Value);
    }

    [Fact]
    public async Task Job_ThatIsAUnion_ReachesItsWorker()
    {
        var jobs = _store.Queue<Method>("methods");
        List<Method> seen = [];
        await jobs.EnqueueAsync(new Method(new Transfer("DE")));

        await jobs.ProcessDueAsync(async (job, _) =>
        {
            seen.Add(job.Value);
            await Task.Yield();
        });

        Assert.Equal([new Method(new Transfer("DE"))], seen);
    }

    private sealed record Payment(int Cents, Method By);

    private sealed record Card(string Number);

    private sealed record Transfer(string Iban);

    [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))]
    private union Method(Card, Transfer);
}
