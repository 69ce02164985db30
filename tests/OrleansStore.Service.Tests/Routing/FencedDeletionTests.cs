using OrleansStore.Indexes;
using OrleansStore.Service.Routing.Deletions;

namespace OrleansStore.Service.Tests.Routing;

[Trait("Category", "Unit")]
public sealed class FencedDeletionTests
{
    [Theory]
    [InlineData("pages/@doc/", IndexLimits.FewDocuments)]
    [InlineData("pages/", StoreLimits.MaxOperations)]
    public async Task Batch_HasOnlyAsManyDocuments_AsEveryWriteMayRemove(string prefix, int expected)
    {
        var first = new Revision(1);
        var records = Enumerable.Range(0, StoreLimits.MaxOperations).Select(number => new StoreRecord
        {
            Key = StoreKey.FromText($"{prefix}{number:D3}"),
            Value = default,
            ValueBytes = 0,
            CreateRevision = first,
            ModifyRevision = first,
            Version = 1,
        });
        var deletion = new FencedDeletion(
            _ => new(new ScanPage(ReadStatus.Found, [.. records], Next: null, first, default)),
            batch => new(new WriteResult(WriteStatus.Applied, first) { Operations = [.. batch.Operations.Select(static _ => OperationOutcome.Deleted)] }),
            static () => throw new InvalidOperationException("An applied batch needs no query of its outcome."))
        {
            LimitsDocuments = true,
        };

        var step = Assert.Single((await deletion.RunAsync(Transaction.Of(Operation.DeleteRange(prefix)))).Steps);

        Assert.Equal((expected, true), (step.Number, step.HasMore));
    }
}
