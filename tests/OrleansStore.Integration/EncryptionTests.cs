using System.Net;

namespace OrleansStore.Integration;

/// <summary>Encryption at rest in real processes, on files.</summary>
[Trait("Category", "Slow")]
public sealed class EncryptionTests : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [LinuxFact]
    public Task Keys_RotateUnderLoad_AndAKillLosesNothing_OnOrleans() => RotateAndKillAsync(ServerEngine.Orleans, rounds: 1);

    [LinuxFact, Trait("Category", "Long")]
    public Task Keys_RotateUnderLoad_AndManyKillsLoseNothing_OnTheEmbeddedEngine() => RotateAndKillAsync(ServerEngine.Embedded, rounds: 15);

    [LinuxFact]
    public async Task MissingOrWrongKey_ExitsWithTwo_AndDoesNotLookLikeDamage()
    {
        Encryption.WriteKey(_folder.Child("dc1.key"));
        Encryption.WriteKey(_folder.Child("other.key"));
        var port = FreePorts.Take(2);
        var flags = $"--engine orleans --datacenter dc1 --http 127.0.0.1:0 --gateway-port {port} --silo-port {port + 1} --buckets 2 --data data";
        await using (var run = new SiloRun(_folder.Path, flags, ("ORLEANSSTORE__ENCRYPTIONKEYCOMMAND", "cat \"$ORLEANSSTORE_DATACENTER.key\"")))
        {
            using var client = new StoreClient((await run.ReadyAsync(1))[0]);
            Assert.Equal(HttpStatusCode.Created, (await client.SendAsync("PUT", "/v1/kv/secret-key", "secret-value")).Status);
            await Encryption.AwaitEncryptedAsync(client);
            Assert.Contains("orleansstore_encryption_pending_bytes{datacenter=\"dc1\"} 0", (await client.SendAsync("GET", "/metrics")).Body);
            Assert.Equal(0, await run.TerminateAsync());
            Assert.DoesNotContain((await File.ReadAllTextAsync(_folder.Child("dc1.key"))).Trim(), run.Errors + run.Output, StringComparison.Ordinal);
        }

        Assert.Equal(0, Encryption.CountFound(_folder.Child("data"), "secret-"u8.ToArray()));
        foreach (var key in (string[])["", "--encryption-key-file other.key"])
        {
            await using var run = new SiloRun(_folder.Path, $"{flags} {key}");
            Assert.Equal(2, await run.ExitAsync());
            Assert.Contains("master key", run.Errors, StringComparison.Ordinal);
            Assert.DoesNotContain("Damaged data", run.Errors, StringComparison.Ordinal);
            Assert.DoesNotContain("   at ", run.Errors, StringComparison.Ordinal);
        }
    }

    private async Task RotateAndKillAsync(ServerEngine engine, int rounds)
    {
        // dc3 has no key, so its folder shows that the search finds plaintext.
        const int Encrypted = 2;
        Encryption.WriteKey(_folder.Child("dc1.key"));
        Encryption.WriteKey(_folder.Child("dc2.key"));
        await using var cluster = await engine.StartAsync(
            name => name == "dc3" ? "--buckets 8 --allow-plaintext" : $"--buckets 8 --encryption-key-file {_folder.Child($"{name}.key")}");
        for (var i = 0; i < 24; i++)
        {
            var value = string.Concat(Enumerable.Repeat("secret-value", 40_000));
            Assert.Equal(HttpStatusCode.Created, (await cluster.Clients[0].SendAsync("PUT", $"/v1/kv/large-{i}", value)).Status);
        }

        var load = Load.Start(cluster.Clients, "secret-key-", keys: 4);
        var newest = new int[Encrypted];
        for (var round = 0; round < rounds; round++)
        {
            var victim = round % Encrypted;
            Encryption.WriteKey(_folder.Child($"dc{victim + 1}.key"));
            for (var i = 0; i < Encrypted; i++)
            {
                newest[i] = await Encryption.RotateAsync(cluster.Clients[i]);
            }

            await load.MoreAsync(50 + (round * 20));
            await cluster[victim].KillAsync();
            cluster.Start(victim);
            await cluster[victim].ReadyAsync(1);
        }

        for (var i = 0; i < Encrypted; i++)
        {
            Assert.Equal(newest[i], await Encryption.AwaitEncryptedAsync(cluster.Clients[i]));
        }

        await load.StopAsync();
        await load.CaughtUpAsync(cluster.Clients[0]);
        await load.CaughtUpAsync(cluster.Clients[1]);
        await cluster.KillAllAsync();
        var found = Enumerable.Range(0, ProcessGroup.Size)
            .Select(i => Encryption.CountFound(cluster.FolderOf(i), "secret-key-"u8.ToArray(), "secret-value"u8.ToArray()));
        Assert.Equal([0, 0, 2], found);

        // The encrypted datacenters alone have everything.
        cluster.Start(0);
        cluster.Start(1);
        await load.VerifyAsync([cluster.Clients[0], cluster.Clients[1]]);
        for (var i = 0; i < 24; i++)
        {
            Assert.Equal(480_000, (await cluster.Clients[i % Encrypted].SendAsync("GET", $"/v1/kv/large-{i}")).Body.Length);
        }
    }
}
