using System.Security.Cryptography;
using OrleansStore.Service.Memory;

namespace OrleansStore.Silo.Tests.Matrix;

/// <summary>A column of the matrix.</summary>
/// <param name="Name">Its name in the table.</param>
/// <param name="Run">Asserts the effect of the mechanism on each cell to which it applies, and the absence of that effect on the others.</param>
/// <param name="Covers">The parts of the product that it exercises, as <see cref="ProductFeatures"/> names them.</param>
internal sealed record Mechanism(string Name, Func<Column, Task> Run, params string[] Covers);

/// <summary>The columns of the matrix.</summary>
internal static class Mechanisms
{
    public const string FrontRefusesTimeToLive = "Its clients expect it to stay, so its front refuses a keyspace with a default time to live.";

    public static IReadOnlyList<Mechanism> All { get; } =
    [
        new("encrypt", EncryptLaterAsync, "DatacenterOptions.Encryption"),
        new("rotate", RotateKeysAsync),
        new("restore", RestoreAsync, "DatacenterOptions.Backup"),
        new("quota", column => ExceedQuotaAsync(column, "quotaBytes", "kv"), "KeyspacePolicy.QuotaBytes"),
        new("file-quota", column => ExceedQuotaAsync(column, "quotaFileBytes", "files"), "KeyspacePolicy.QuotaFileBytes"),
        new("ttl", ExpireAsync, "KeyspacePolicy.DefaultTimeToLive"),
        new("access", RestrictAsync, "DatacenterOptions.Access"),
        new("move", MoveAsync, "KeyspacePolicy.Synchronous"),
        new("witness", FailOverWithWitnessAsync, "KeyspacePolicy.Witness"),
        new("async", CopyAsynchronouslyAsync, "KeyspacePolicy.Asynchronous"),
        new("refill", RefillAsync, "DatacenterOptions.Blocks", "ContentKind.Disk"),
        new("disk", FillDiskAsync, "DatacenterOptions.Storage"),
        new("inodes", UseUpInodesAsync),
        new("memory", FillMemoryAsync, "DatacenterOptions.Buckets"),
        new("split", SplitAsync, "KeyspacePolicy.SplitBytes", "KeyspacePolicy.MaxBuckets"),
    ];

    /// <summary>A datacenter that gets a key keeps nothing readable: neither older data, nor data that a datacenter without a key sends.</summary>
    private static async Task EncryptLaterAsync(Column column)
    {
        // With two datacenters, every acknowledged write is on both disks.
        await using var store = column.CreateStore(datacenters: 2);
        await store.CreateAsync();
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));
        await column.EachAsync(cell => AwaitOnDiskAsync(store, 1, cell.Old));

        await store.StopAsync(1);
        await store.StartAsync(1, "--encryption-key-file", WriteKeys(store, NewKey()));
        await AwaitEncryptedAsync(store);
        await column.EachAsync(cell => AssertHiddenAsync(store, cell, cell.Old));

        await column.EachAsync(cell => cell.New.WriteAsync(store.Owner(through: 2)));
        await AwaitEncryptedAsync(store);
        await column.EachAsync(cell => AssertHiddenAsync(store, cell, cell.New));
        await FinishAsync(column, store.Owner());
    }

    /// <summary>After both keys have changed, everything opens without the old ones.</summary>
    private static async Task RotateKeysAsync(Column column)
    {
        await using var store = column.CreateStore();
        var (first, second) = (NewKey(), NewKey());
        await store.CreateAsync("{}", "--encryption-key-file", WriteKeys(store, first));
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));
        var oldDataKey = await AwaitEncryptedAsync(store);

        WriteKeys(store, second, first);
        await store.Administrator().RestAsync("POST", "encryption/rotate");
        await column.EachAsync(cell => cell.New.WriteAsync(store.Owner()));
        Assert.NotEqual(oldDataKey, await AwaitEncryptedAsync(store));
        await store.StopAsync(1);
        await store.StartAsync(1, "--encryption-key-file", WriteKeys(store, second));

        await column.EachAsync(cell => Task.WhenAll(AssertHiddenAsync(store, cell, cell.Old), AssertHiddenAsync(store, cell, cell.New)));
        await FinishAsync(column, store.Owner());
    }

    /// <summary>An incremental backup brings back all that a client could see, even into a store whose fronts have created their keyspaces.</summary>
    private static async Task RestoreAsync(Column column)
    {
        await using var original = column.CreateStore();
        string[] flags = ["--backup-target", $"main=file:{original.PathOf("backups")}", "--backup-key-file", WriteKeys(original, NewKey())];
        await original.CreateAsync("{}", flags);
        await column.EachAsync(cell => cell.Old.WriteAsync(original.Owner()));
        await original.Administrator().OperateAsync("backups");
        await column.EachAsync(cell => cell.New.WriteAsync(original.Owner()));
        var backup = (await original.Administrator().OperateAsync("backups"))["backup"];
        await original.StopAsync(1);

        await using var store = column.CreateStore();
        await store.StartAsync(1, flags);
        await store.Administrator().EtcdAsync("kv/range", new { key = "AA==" });
        await store.Administrator().ConsulAsync("GET", "session/list");
        await store.Administrator().OperateAsync("restores", new { backup, withCredentials = true });
        store.AdoptOwner(original);

        await column.EachAsync(cell => cell.Applies ? cell.Old.FinishAsync(store.Owner()) : cell.Old.AssertMissingAsync(store.Owner()));
        await column.EachAsync(cell => cell.Applies ? cell.New.FinishAsync(store.Owner()) : cell.New.AssertMissingAsync(store.Owner()));
        await column.EachAsync(cell => cell.New.WriteAsync(store.Owner()));
    }

    private static async Task ExceedQuotaAsync(Column column, string quota, string route)
    {
        await using var store = column.CreateStore();
        await store.CreateAsync();
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));

        // These writes keep each keyspace above its quota when the items are deleted.
        await AwaitWritesAsync(store, route, refusal: null);
        await store.SetPolicyAsync($$"""{"{{quota}}":1}""");
        await AwaitWritesAsync(store, route, "quota-exceeded");
        await column.EachAsync(cell => AssertNoGrowthAsync(store, cell, "quota"));

        // A smaller file in blocks still adds records, because the trash keeps those of the replaced one.
        var largest = quota == "quotaBytes" ? KeyspacePolicy.DefaultInlineBytes : int.MaxValue;
        await column.EachAsync(cell => cell.Kind.IsReplaceable && cell.Kind.ContentBytes <= largest ? cell.Old.ShrinkAsync(store.Owner()) : Task.CompletedTask);
        await column.EachAsync(cell => cell.Old.DeleteAsync(store.Owner()));

        await store.SetPolicyAsync($$"""{"{{quota}}":null}""");
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));
    }

    /// <summary>A default time to live ends the data that is written under it, and nothing that has a lifetime of its own or was there before.</summary>
    private static async Task ExpireAsync(Column column)
    {
        await using var store = column.CreateStore();
        await store.CreateAsync();
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));
        await store.SetPolicyAsync("""{"defaultTtl":"5m"}""");
        await column.EachAsync(async cell =>
        {
            var refusal = await RefusedException.OfAsync(cell.New.WriteAsync(store.Owner()));
            Assert.True(IsRefused(cell) ? refusal?.Message.Contains("time to live", StringComparison.Ordinal) : refusal is null, refusal?.Message);
        });

        // A bucket removes records in the order of their expiry. When these last ones are gone, it has therefore removed every item that expires.
        string[] last = [.. MatrixStore.Keyspaces.SelectMany(keyspace => Enumerable.Range(0, 16).Select(i => $"keyspaces/{keyspace}/kv/last-{i}"))];
        await Task.WhenAll(last.Select(path => store.Administrator().RestAsync("PUT", path, "last")));
        store.Clock.Advance(TimeSpan.FromMinutes(6));
        foreach (var path in last)
        {
            await Until.TrueAsync(
                $"{path} is gone", async () => await RefusedException.OfAsync(store.Administrator().RestAsync("GET", path)) is { Status: 404 });
        }

        await store.SetPolicyAsync("""{"defaultTtl":null}""");
        await column.EachAsync(cell => IsRefused(cell) ? cell.New.WriteAsync(store.Owner()) : Task.CompletedTask);
        await column.EachAsync(cell => cell.Applies ? cell.New.AssertMissingAsync(store.Owner()) : cell.New.FinishAsync(store.Owner()));
        await column.EachAsync(cell => cell.Old.FinishAsync(store.Owner()));

        static bool IsRefused(Cell cell) => cell.Exemption == FrontRefusesTimeToLive;
    }

    /// <summary>A user of another keyspace can do nothing. A user of another prefix can neither read nor delete an item.</summary>
    private static async Task RestrictAsync(Column column)
    {
        await using var store = column.CreateStore();
        await store.CreateAsync();
        var stranger = store.Connect(await store.CreateAccountAsync("stranger", "elsewhere", MatrixStore.Prefix));
        var neighbour = store.Connect(await store.CreateAccountAsync("neighbour", "*", "bob-"));
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));

        await column.EachAsync(cell => AssertForbiddenAsync(cell.Kind.Write(stranger, cell.New)));
        await column.EachAsync(cell => AssertOutOfReachAsync(cell, stranger));
        await column.EachAsync(cell => cell.Applies ? AssertOutOfReachAsync(cell, neighbour) : cell.Old.AssertIntactAsync(neighbour));
        await column.EachAsync(cell => cell.Kind.IsReplaceable ? AssertForbiddenAsync(cell.Kind.Write(neighbour, cell.Old)) : Task.CompletedTask);
        await column.EachAsync(cell => cell.Old.FinishAsync(store.Owner()));

        static async Task AssertOutOfReachAsync(Cell cell, Caller caller)
        {
            // Consul filters some answers instead of refusing the request.
            var refusal = await RefusedException.OfAsync(cell.Old.AssertMissingAsync(caller));
            Assert.True(refusal is null or { Status: 403 }, refusal?.Message);
            await (cell.Kind.Delete is { } delete ? AssertForbiddenAsync(delete(caller, cell.Old)) : Task.CompletedTask);
        }

        static async Task AssertForbiddenAsync(Task call) => Assert.Equal(403, (await Assert.ThrowsAsync<RefusedException>(() => call)).Status);
    }

    /// <summary>When the only replica of each bucket has moved, its former datacenter is no longer needed.</summary>
    private static async Task MoveAsync(Column column)
    {
        await using var store = column.CreateStore(datacenters: 3);
        await store.CreateAsync("""{"synchronous":["dc1"]}""");
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));
        await column.EachAsync(cell => cell.Applies ? AssertNotOnDiskAsync(store, 2, cell.Old) : AwaitOnDiskAsync(store, 2, cell.Old));

        await store.SetPolicyAsync("""{"synchronous":["dc2"]}""");
        await Until.TrueAsync("the buckets have moved", async () => (await store.Administrator().RestAsync("GET", "topology"))["done"] == "true");
        await column.EachAsync(cell => AwaitOnDiskAsync(store, 2, cell.Old));
        await StopSafelyAsync(store, 1);

        await column.EachAsync(cell => cell.New.WriteAsync(store.Owner(through: 3)));
        await FinishAsync(column, store.Owner(through: 2));
    }

    /// <summary>One datacenter and the witness serve everything, also through the witness, which has no records.</summary>
    private static async Task FailOverWithWitnessAsync(Column column)
    {
        await using var store = column.CreateStore(datacenters: 3);
        await store.CreateAsync("""{"synchronous":["dc1","dc2"],"witness":"dc3","primary":"dc1"}""");
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner(through: 3)));
        await column.EachAsync(async cell =>
        {
            var bucket = await store.Administrator().RestAsync("GET", $"keyspaces/{cell.Kind.Keyspace}/buckets/0");
            Assert.Equal(cell.Applies, bucket.Json["witness"] is not null);
        });

        await StopSafelyAsync(store, 1);
        await column.EachAsync(cell => cell.New.WriteAsync(store.Owner(through: 2)));
        await FinishAsync(column, store.Owner(through: 3));
    }

    /// <summary>An asynchronous datacenter gets a copy, and serves everything.</summary>
    private static async Task CopyAsynchronouslyAsync(Column column)
    {
        await using var store = column.CreateStore(datacenters: 2);
        await store.CreateAsync("""{"synchronous":["dc1"],"asynchronous":["dc2"]}""");
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));
        await column.EachAsync(cell => cell.New.WriteAsync(store.Owner(through: 2)));

        await column.EachAsync(cell => cell.Applies ? AwaitOnDiskAsync(store, 2, cell.Old) : AssertNotOnDiskAsync(store, 2, cell.Old));
        await FinishAsync(column, store.Owner(through: 2));
    }

    /// <summary>A datacenter that comes back empty gets everything again, so that another one can go.</summary>
    private static async Task RefillAsync(Column column)
    {
        await using var store = column.CreateStore(datacenters: 3);
        await store.CreateAsync();
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));
        await StopSafelyAsync(store, 3);
        await column.EachAsync(cell => cell.New.WriteAsync(store.Owner()));

        store.ReplaceDisk(3);
        await store.StartAsync(3);
        await column.EachAsync(cell => cell.Applies ? AwaitOnDiskAsync(store, 3, cell.Old) : AssertNotOnDiskAsync(store, 3, cell.Old));
        await StopSafelyAsync(store, 1);
        await FinishAsync(column, store.Owner(through: 3));
    }

    /// <summary>Two doublings change nothing that a client sees. The halves are encrypted, and follow a rotation of the keys.</summary>
    private static async Task SplitAsync(Column column)
    {
        await using var store = column.CreateStore();
        await store.CreateAsync("{}", "--encryption-key-file", WriteKeys(store, NewKey()));
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));

        await column.EachAsync(async cell =>
        {
            var path = $"keyspaces/{cell.Kind.Keyspace}";
            var refusal = await RefusedException.OfAsync(store.Administrator().RestAsync("POST", $"{path}/split?buckets=8"));
            Assert.True(cell.Applies ? refusal is null : refusal is { Status: 400 }, refusal?.Message);
        });
        await store.Administrator().RestAsync("POST", "encryption/rotate");
        await column.EachAsync(cell => cell.New.WriteAsync(store.Owner()));
        await column.EachAsync(cell => Until.TrueAsync(
            "the split has ended",
            async () => (await store.Administrator().RestAsync("GET", $"keyspaces/{cell.Kind.Keyspace}"))["buckets"] == (cell.Applies ? "8" : "1")));
        await AwaitEncryptedAsync(store);
        await store.StopAsync(1);
        await store.StartAsync(1, "--encryption-key-file", store.PathOf("keys"));

        Assert.Empty(store.Find(1, $"{MatrixStore.Prefix}old-"));
        await FinishAsync(column, store.Owner());
    }

    private static Task FillDiskAsync(Column column) => RunShortAsync(
        column, "disk", static (store, isShort) => store.DiskOf(1).ForeignBytes = isShort ? store.DiskOf(1).CapacityBytes - (48 << 20) : 0);

    private static Task UseUpInodesAsync(Column column) => RunShortAsync(
        column, "disk", static (store, isShort) => store.DiskOf(1).CapacityInodes = isShort ? store.DiskOf(1).Files().Count : 0);

    private static Task FillMemoryAsync(Column column) => RunShortAsync(
        column,
        "memory",
        static (store, isShort) => store.Memory = isShort ? new(MemoryState.Full, IsCollecting: false, new(750 << 20, 1000 << 20)) : MemoryReading.Unlimited);

    /// <summary>In a shortage the store refuses to grow. Reads, backups and deletions work, and so does everything afterwards.</summary>
    private static async Task RunShortAsync(Column column, string resource, Action<MatrixStore, bool> setShortage)
    {
        await using var store = column.CreateStore();
        await store.CreateAsync("{}", "--backup-target", $"main=file:{store.PathOf("backups")}");
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));

        setShortage(store, true);
        await AwaitWritesAsync(store, "kv", $"{resource}-full");
        await column.EachAsync(cell => AssertNoGrowthAsync(store, cell, resource));
        var backup = (await store.Administrator().OperateAsync("backups"))["backup"];
        await store.Administrator().OperateAsync($"backups/{backup}/verify");
        await column.EachAsync(cell => cell.Old.DeleteAsync(store.Owner()));

        setShortage(store, false);
        await AwaitWritesAsync(store, "files", refusal: null);
        await column.EachAsync(cell => cell.Old.WriteAsync(store.Owner()));
    }

    private static async Task AssertNoGrowthAsync(MatrixStore store, Cell cell, string cause)
    {
        await cell.Old.AssertIntactAsync(store.Owner());
        if (!cell.Applies)
        {
            await cell.New.WriteAsync(store.Owner());
            return;
        }

        // etcd has one error for all causes.
        var refusal = await Assert.ThrowsAsync<RefusedException>(() => cell.Kind.Write(store.Owner(), cell.New));
        Assert.True(refusal.Message.Contains(cell.Kind.Keyspace == "etcd" ? "space exceeded" : cause, StringComparison.OrdinalIgnoreCase), refusal.Message);
    }

    /// <summary>Adds records or files to each keyspace until it answers with an error code, or with success for null.</summary>
    private static async Task AwaitWritesAsync(MatrixStore store, string route, string? refusal)
    {
        var content = new string('.', KeyspacePolicy.DefaultInlineBytes + 1);
        foreach (var keyspace in MatrixStore.Keyspaces)
        {
            await Until.TrueAsync($"a write to {keyspace} gets {refusal ?? "success"}", async () =>
            {
                var answer = await RefusedException.OfAsync(store.Administrator().RestAsync("PUT", $"keyspaces/{keyspace}/{route}/{Guid.NewGuid()}", content));
                return refusal is null ? answer is null : answer?.Message.Contains(refusal, StringComparison.Ordinal) == true;
            });
        }
    }

    private static async Task FinishAsync(Column column, Caller caller)
    {
        await column.EachAsync(cell => cell.Old.FinishAsync(caller));
        await column.EachAsync(cell => cell.New.FinishAsync(caller));
    }

    private static async Task StopSafelyAsync(MatrixStore store, int number)
    {
        await Until.TrueAsync($"dc{number} may stop", store.Administrator(number).MayStopAsync);
        await store.StopAsync(number);
    }

    private static Task AwaitOnDiskAsync(MatrixStore store, int number, Item item) =>
        item.Trace is { } trace ? Until.TrueAsync($"the disk of dc{number} has {item.Name}", () => store.Find(number, trace).Count > 0) : Task.CompletedTask;

    private static Task AssertNotOnDiskAsync(MatrixStore store, int number, Item item)
    {
        Assert.Empty(store.Find(number, item.Trace ?? item.Name));
        return item.AssertIntactAsync(store.Owner(number));
    }

    private static Task AssertHiddenAsync(MatrixStore store, Cell cell, Item item)
    {
        Assert.Equal(cell.Applies, item.Trace is not null);
        Assert.Empty(store.Find(1, item.Name));
        return item.AssertIntactAsync(store.Owner());
    }

    /// <summary>Returns the id of the only data key.</summary>
    private static async Task<int> AwaitEncryptedAsync(MatrixStore store)
    {
        Reply status = null!;
        await Until.TrueAsync("dc1 is encrypted", async () => (status = await store.Administrator().RestAsync("GET", "encryption"))["state"] == "encrypted");
        return (int)Assert.Single(status.Json["keys"]!.AsArray())!["id"]!;
    }

    private static string NewKey() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    private static string WriteKeys(MatrixStore store, params string[] keys)
    {
        File.WriteAllLines(store.PathOf("keys.new"), keys);
        File.Move(store.PathOf("keys.new"), store.PathOf("keys"), overwrite: true);
        return store.PathOf("keys");
    }
}
