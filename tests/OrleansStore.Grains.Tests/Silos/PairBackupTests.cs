using System.Globalization;
using System.Security.Claims;
using OrleansStore.Grains.Tests.Harness;
using OrleansStore.Storage.Testing.Postgres;
using OrleansStore.TestKit.Backups;
using RequestContext = OrleansStore.Service.RequestContext;

namespace OrleansStore.Grains.Tests.Silos;

/// <summary>Backups of datacenters with two silos, whose buckets are spread over both.</summary>
[Collection(SharedPairs.Collection), Trait("Category", "Slow")]
public sealed class PairBackupTests(SharedPairs shared)
{
    private const int Accounts = 40;

    [PostgresFact, Trait("Category", "Long")]
    public async Task Backup_IsConsistent_ThroughASiloWithAndWithoutTheLinks()
    {
        var (pairs, backups, transfers) = (shared.Pairs, new TestBackups { Hold = TimeSpan.FromSeconds(5), Options = new() { MaxLayerShare = 100 } }, 0);
        using var stop = new CancellationTokenSource();
        var writers = Task.WhenAll(SiloPairs.All().Select(async (each, seed) =>
        {
            var (random, context) = (new Random(seed), new RequestContext(TimeSpan.FromSeconds(30), new ClaimsPrincipal()));
            while (!stop.IsCancellationRequested)
            {
                Transaction transfer = new(
                    [], [Operation.Increment($"backup/from{random.Next(Accounts)}", -1), Operation.Increment($"backup/to{random.Next(Accounts)}")]);
                var reply = await pairs.Engine(each.Datacenter, each.Silo).Store.WriteAsync(transfer, default, context, CancellationToken.None);
                Interlocked.Add(ref transfers, reply.Result.Status == WriteStatus.Applied ? 1 : 0);
            }
        }));
        try
        {
            // The second backup of each silo adds layers to its first.
            for (var round = 0; round < 2 * SiloPairs.Silos; round++)
            {
                var wanted = Volatile.Read(ref transfers) + 20;
                await Until.TrueAsync("transfers run", () => Volatile.Read(ref transfers) >= wanted, seconds: 120);

                var (backup, full) = await backups.TakeWithFullAsync(pairs.Engine(0, round / 2).Datacenter);

                Assert.Equal(round % 2, backup.Layers);
                Assert.Equal(full.Describe(), backup.Describe());
                Assert.InRange(SumOf(backup, "to"), wanted, int.MaxValue);
                Assert.Equal(0, SumOf(backup, "from") + SumOf(backup, "to"));
            }
        }
        finally
        {
            await stop.CancelAsync();
            await writers;
        }
    }

    private static int SumOf(TakenBackup backup, string side) =>
        Enumerable.Range(0, Accounts).Sum(account => int.Parse(backup.TextOf($"backup/{side}{account}") ?? "0", CultureInfo.InvariantCulture));
}
