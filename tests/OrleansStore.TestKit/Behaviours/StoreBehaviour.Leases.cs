using OrleansStore.Client;
using OrleansStore.Storage.Testing.Contract;

namespace OrleansStore.TestKit.Behaviours;

/// <content>Leases.</content>
public abstract partial class StoreBehaviour
{
    private static readonly TimeSpan LeaseTime = TimeSpan.FromHours(1);

    // Timers cannot wait for more than 49 days.
    [ContractFact]
    public async Task Lease_CanLastAHundredYears()
    {
        await using var lease = await Store.GrantLeaseAsync(StoreLimits.MaxLeaseTimeToLive);

        Assert.True(await Store.KeepLeaseAsync(lease.Id));
        var state = await Store.FindLeaseAsync(lease.Id);
        Assert.Equal((TimeSpan.FromDays(36_500), 36_500), (state!.TimeToLive, (int)Math.Round(state.Remaining!.Value.TotalDays)));
        Assert.False(lease.Lost.IsCancellationRequested);
        Assert.True(await lease.EndAsync());
    }

    // Keys without a partition key lie in many buckets.
    [ContractFact]
    public async Task Lease_TakesItsRecordsAlong_InWhateverBucketsTheyAre()
    {
        string[] keys = [.. Enumerable.Range(0, 12).Select(i => $"{_id}/{i}")];
        var lease = await Store.GrantLeaseAsync(LeaseTime);
        foreach (var key in keys)
        {
            (await Store.PutAsync(key, "1", options: new WriteOptions { Lease = lease.Id })).ThrowIfNotApplied();
        }

        (await Store.PutAsync(keys[0], "mine no longer")).ThrowIfNotApplied();
        var state = await Store.FindLeaseAsync(lease.Id);
        Assert.Equal((LeaseTime, 11), (state!.TimeToLive, state.KeyCount));
        Assert.Equal(keys[1..].Order(StringComparer.Ordinal), state.Keys.Select(key => key.GetText()));
        Assert.False(lease.Lost.IsCancellationRequested);

        Assert.True(await lease.EndAsync());
        Assert.True(lease.Lost.IsCancellationRequested);
        await Until.TrueAsync("the records are gone", async () =>
        {
            var left = 0;
            foreach (var key in keys)
            {
                left += await Store.GetAsync(StoreKey.FromText(key)) is null ? 0 : 1;
            }

            return left == 1;
        });
        Assert.Equal("mine no longer", await Store.GetTextAsync(keys[0]));
        Assert.Null(await Store.FindLeaseAsync(lease.Id));
        Assert.False(await Store.KeepLeaseAsync(lease.Id));
        Assert.False(await Store.RevokeLeaseAsync(lease.Id));
    }

    [ContractFact]
    public async Task Put_IsRefused_WhenItsLeaseHasEnded()
    {
        var lease = await Store.GrantLeaseAsync(LeaseTime);
        var options = new WriteOptions { Lease = lease.Id };
        (await Store.PutAsync($"{_id}/a", "1", options: options)).ThrowIfNotApplied();
        await lease.DisposeAsync();
        foreach (var key in new[] { "a", "b", "c" })
        {
            await Until.TrueAsync($"{key} is refused", async () =>
            {
                try
                {
                    // Where the bucket has not heard of the end yet the record goes as soon as it does.
                    (await Store.PutAsync($"{_id}/{key}", "2", options: options)).ThrowIfNotApplied();
                    return false;
                }
                catch (StoreException e) when (e.Code == ErrorCode.LeaseEnded)
                {
                    return true;
                }
            });
            Assert.Null(await Store.GetAsync(StoreKey.FromText($"{_id}/{key}")));
        }

        var keyed = options with { IdempotencyKey = $"lease-{_id}" };
        for (var copy = 0; copy < 2; copy++)
        {
            Assert.Equal(
                ErrorCode.LeaseEnded, (await Assert.ThrowsAsync<StoreException>(async () => await Store.PutAsync($"{_id}/d", "2", options: keyed))).Code);
        }
    }

    [ContractFact]
    public async Task Leases_AreKeptTogether()
    {
        var leases = new List<LeaseId>();
        for (var i = 0; i < 20; i++)
        {
            leases.Add(await Store.MakeLeaseAsync(LeaseTime));
        }

        await Store.RevokeLeaseAsync(leases[7]);
        Assert.Equal(Enumerable.Range(0, 20).Select(i => (bool?)(i != 7)), await Store.KeepLeasesAsync(leases));
        Assert.InRange((await Store.FindLeaseAsync(leases[0]))!.Remaining!.Value, LeaseTime / 2, LeaseTime);
    }

    [ContractFact]
    public async Task Transaction_NamesLeases()
    {
        await using var lease = await Store.GrantLeaseAsync(LeaseTime);
        var (a, b) = (StoreKey.FromText($"{LockName}/a"), StoreKey.FromText($"{LockName}/b"));
        var transaction = new Transaction([Guard.NotExists(a)], [Operation.Put(a, "1"u8.ToArray(), owner: lease.Id.Owner), Operation.Put(b, "2"u8.ToArray())]);
        (await Store.CommitAsync(transaction)).ThrowIfNotApplied();
        Assert.Equal(a, Assert.Single((await Store.FindLeaseAsync(lease.Id))!.Keys));
        Assert.True(await Store.RevokeLeaseAsync(lease.Id));
        await Until.TrueAsync("the record is gone", async () => await Store.GetAsync(a) is null);
        Assert.NotNull(await Store.GetAsync(b));
    }

    [ContractFact]
    public async Task Lease_ShowsTheRecordsOfItsNamespace()
    {
        await using var lease = await Store.GrantLeaseAsync(LeaseTime);
        var view = Store.Namespace("leases");
        (await view.PutAsync($"{_id}/a", "1", options: new WriteOptions { Lease = lease.Id })).ThrowIfNotApplied();
        (await Store.PutAsync($"{_id}/b", "1", options: new WriteOptions { Lease = lease.Id })).ThrowIfNotApplied();
        Assert.Equal([$"{_id}/a"], (await view.FindLeaseAsync(lease.Id))!.Keys.Select(key => key.GetText()));
        Assert.Equal(2, (await Store.FindLeaseAsync(lease.Id))!.KeyCount);
    }
}
