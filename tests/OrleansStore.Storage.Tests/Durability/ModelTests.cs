using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Durability;

/// <summary>Random lives of one folder through several processes, compared with a list in memory.</summary>
[Trait("Category", "Virtual")]
public sealed class ModelTests
{
    [Fact, Trait("Category", "Durability")]
    public void Storage_AgreesWithTheModel_WhenProcessesEndInAnyWay() => RunSeeds(first: 1000, count: 100);

    [Fact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public void Storage_AgreesWithTheModel_WhenProcessesEndInAnyWayManyTimes() => RunSeeds(first: 100_000, count: 2500);

    [Fact, Trait("Category", "Durability")]
    public void Storage_AgreesWithTheModel_WhenItIsEncryptedAndKeysRotate() => RunSeeds(first: 2000, count: 40, isEncrypted: true);

    [Fact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public void Storage_AgreesWithTheModel_WhenItIsEncryptedAndKeysRotateManyTimes() => RunSeeds(first: 200_000, count: 2500, isEncrypted: true);

    private static void RunSeeds(ulong first, int count, bool isEncrypted = false)
    {
        for (var seed = first; seed < first + (ulong)count; seed++)
        {
            try
            {
                RunLife(seed, isEncrypted);
            }
            catch (Exception exception)
            {
                throw new InvalidOperationException($"seed={seed}: {exception.Message}", exception);
            }
        }
    }

    private static void RunLife(ulong seed, bool isEncrypted)
    {
        var random = new Prng(seed);
        var disk = new MemoryDisk(random.NextBits());
        var workload = new Workload(random.NextBits());
        for (var process = 0; process < 6; process++)
        {
            // The first process leaves plaintext, and every later one changes the master key.
            workload.Keys = isEncrypted && process > 0 ? TestKeys.Of(process, process - 1) : null;

            // Reopening compares every bucket with the model.
            workload.Open(disk);
            RunProcess(workload, disk, random);
        }

        workload.Open(disk);
    }

    private static void RunProcess(Workload workload, MemoryDisk disk, Prng random)
    {
        var failAt = disk.OperationCount + 1 + random.Next(80);
        switch (random.Next(4))
        {
            case 0:
                Assert.True(workload.Run(random.Next(40)));
                workload.Host.Close();
                return;
            case 1:
                workload.Run(random.Next(40));
                break;
            case 2:
                disk.CrashAt = failAt;
                workload.Run(60);
                break;
            default:
                // One operation fails, whatever it is. If it was a sync of the log, everything after it must be refused.
                disk.Fails = operation => operation.Number == failAt;
                workload.Run(60);
                disk.Fails = null;
                break;
        }

        if (random.Chance(30))
        {
            disk.KillProcess();
        }
        else
        {
            disk.Crash(random.Chance(20) ? CrashLoss.All : random.Chance(20) ? CrashLoss.Nothing : CrashLoss.Random);
        }
    }
}
