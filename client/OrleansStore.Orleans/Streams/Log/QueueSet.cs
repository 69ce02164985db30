using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Streams.Log;

/// <summary>The queues of one provider. All its users must agree on their count, or the events of a stream would go to different queues.</summary>
internal sealed class QueueSet(ProviderStore store, string sharedName, string name, int count)
{
    private readonly string _prefix = $"orleans/streams/{KeySegment.Of(sharedName)}/{KeySegment.Of(name)}/";

    public ProviderStore Store => store;

    public QueueKeys KeysOf(int queue) => new($"{_prefix}{{{queue}}}/");

    /// <summary>Stores the count at the first start, and compares it later.</summary>
    public async Task CheckStoredCountAsync(CancellationToken cancellationToken)
    {
        var key = StoreKey.FromText($"{_prefix}queues");
        do
        {
            if (await store.GetAsync(key, cancellationToken) is { } stored)
            {
                CheckCount(NumberRecord.Read(stored), "the store");
                return;
            }
        }
        while (await store.TryCommitAsync([Guard.NotExists(key)], [NumberRecord.Put(key, count)], cancellationToken) is null);
    }

    public void CheckCount(long other, string place)
    {
        if (other != count)
        {
            throw ProviderFailure.Create(
                ErrorCode.BadRequest,
                $"Stream provider '{name}' has {count} queues in the silo, but {other} in {place}. Set QueueCount everywhere to its value at the first start.");
        }
    }
}
