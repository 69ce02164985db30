using System.Collections.Immutable;
using OrleansStore.Client;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing.Postgres;

namespace OrleansStore.Grains.Tests.Silos;

/// <summary>Two silos of each datacenter share a database, the links and the buckets.</summary>
[Collection(SharedPairs.Collection), Trait("Category", "Integration")]
public sealed class PairTests(SharedPairs shared)
{
    private SiloPairs Pairs => shared.Pairs;

    [PostgresFact]
    public async Task EverySilo_AnswersForEveryKey()
    {
        for (var i = 0; i < 32; i++)
        {
            var (datacenter, silo) = SiloPairs.All().ElementAt(i % (SiloPairs.Datacenters * SiloPairs.Silos));
            (await Pairs.Store(datacenter, silo).PutTextAsync($"every-{i}", $"{i}")).ThrowIfNotApplied();
        }

        foreach (var (datacenter, silo) in SiloPairs.All())
        {
            for (var i = 0; i < 32; i++)
            {
                Assert.Equal($"{i}", await Pairs.Store(datacenter, silo).GetTextAsync($"every-{i}"));
            }
        }
    }

    [PostgresFact]
    public async Task Buckets_AreInOneSiloEach_AndEvenlySpread()
    {
        for (var i = 0; i < 64; i++)
        {
            (await Pairs.Store(0, 0).PutTextAsync($"spread-{i}", "1")).ThrowIfNotApplied();
        }

        for (var datacenter = 0; datacenter < SiloPairs.Datacenters; datacenter++)
        {
            var counts = new int[SiloPairs.Silos];
            for (uint bucket = 0; bucket < SiloPairs.Buckets; bucket++)
            {
                var holders = Enumerable.Range(0, SiloPairs.Silos)
                    .Where(silo => Pairs.Engine(datacenter, silo).Datacenter.Buckets.IsActive(new BucketId(bucket)))
                    .ToArray();
                Assert.True(holders.Length <= 1, $"Bucket {bucket} is in the memory of {holders.Length} silos of dc{datacenter + 1}.");
                foreach (var silo in holders)
                {
                    counts[silo]++;
                }
            }

            Assert.True(counts.Sum() >= SiloPairs.Buckets / 2, $"Only {counts.Sum()} buckets are in memory.");
            Assert.All(counts, count => Assert.InRange(count, 1, SiloPairs.Buckets / SiloPairs.Silos));
        }
    }

    // The silo that holds the links has to hear from the other one what that knows before the data rise.
    [PostgresFact]
    public async Task Data_RiseToTheNewestLevel_AndEverySiloTells()
    {
        foreach (var (datacenter, silo) in SiloPairs.All())
        {
            var store = Pairs.Engine(datacenter, silo).Store;
            await Until.TrueAsync(
                $"silo {silo} of dc{datacenter + 1} tells that the data are at the newest level", async () => !(await store.GetVersionAsync()).IsPending);
            Assert.False((await store.FinalizeUpgradeAsync(default)).CanGoBack);
        }
    }

    [PostgresFact]
    public async Task Status_OfEverySilo_ShowsTheReplicasOfAll()
    {
        for (var i = 0; i < 64; i++)
        {
            (await Pairs.Store(0, 0).PutTextAsync($"status-{i}", "1")).ThrowIfNotApplied();
        }

        foreach (var (datacenter, silo) in SiloPairs.All())
        {
            // A put is answered as soon as two datacenters have it; the replica of the third may just be waking.
            var other = Pairs.Engine(datacenter, 1 - silo).Datacenter.Buckets;
            ImmutableArray<BucketStatus> buckets = [];
            await Until.TrueAsync($"silo {silo} of dc{datacenter + 1} shows what the buckets of the other have applied", async () =>
            {
                buckets = (await Pairs.Engine(datacenter, silo).Store.GetStatusAsync()).Buckets;
                var there = buckets.Where(bucket => other.IsActive(bucket.Id)).ToList();
                return there.Count > 0 && there.All(bucket => bucket is { State: "leader" or "follower", Leader: not null, Applied.Value: > 0 });
            });
            Assert.DoesNotContain("absent", buckets.Select(bucket => bucket.State));
        }
    }

    [PostgresFact]
    public async Task OneSiloPerDatacenter_HoldsTheLinks_AndTheOtherKnowsThem()
    {
        for (var datacenter = 0; datacenter < SiloPairs.Datacenters; datacenter++)
        {
            var holder = -1;
            await Until.TrueAsync("a silo holds the links", () => (holder = Pairs.HolderOf(datacenter)) >= 0);
            var other = Pairs.Engine(datacenter, 1 - holder).Datacenter.Switch!;
            await Until.TrueAsync("the other silo knows all links to be up", () => other.Status().All(link => link.State == Service.Peers.LinkState.Up));
            Assert.NotNull(other.Holder);
            Assert.Equal(Pairs.Engine(datacenter, holder).Datacenter.Switch!.Holder, other.Holder);
        }
    }
}
