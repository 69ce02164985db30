using System.Text;
using OrleansStore.Cli.Sessions;
using OrleansStore.Cli.Tests.Support;
using OrleansStore.Cli.Transfer;
using OrleansStore.Client;

namespace OrleansStore.Cli.Tests.Transfer;

/// <summary>An export shows one instant, and exactly the keys of its range.</summary>
[Trait("Category", "Integration")]
public sealed class SnapshotTests(ReplicatedStoreFixture real) : IClassFixture<ReplicatedStoreFixture>
{
    [Fact]
    public async Task Export_HasNoPartOfATransaction_ThatCommitsWhileItIsWritten()
    {
        using var connection = real.Connect();
        await connection.CreateKeyspaceAsync("bank", new KeyspaceOptions { Buckets = 2 });
        var bank = connection.InKeyspace("bank");
        await bank.PutAsync("alice", "100").ThrowIfNotApplied();
        await bank.PutAsync("zoe", "0").ThrowIfNotApplied();

        // These records fill several pages of both buckets, and of a scan.
        string[] between = [.. Enumerable.Range(100, 100).Select(static i => $"m{i}")];
        await Task.WhenAll(between.Select(async key => await bank.PutAsync(key, new string('x', 100_000)).ThrowIfNotApplied()));
        await using var output = new PausingStream(() => bank.TransactAsync(async tx =>
        {
            tx.Increment("alice", -30);
            tx.Increment("zoe", 30);
            await Task.CompletedTask;
        }).AsTask());

        var exported = await new Ostore(real.Addresses) { Output = output }.RunAsync("export", "-k", "bank");

        exported.Ends(ExitCode.Ok);
        var records = exported.Records.Select(static line => TransferRecord.Parse(Encoding.UTF8.GetBytes(line), valuesAreText: false, out _)).ToList();
        Assert.Equal(["alice", .. between, "zoe"], records.Select(static record => record.Key.GetText()));
        Assert.Equal(("MTAw", "MA=="), (Convert.ToBase64String(records[0].Value.Span), Convert.ToBase64String(records[^1].Value.Span)));
        Assert.Equal("30", await bank.GetTextAsync("zoe"));
    }

    [Fact]
    public async Task Export_HasTheKeysOfAScan_WhateverItsBounds()
    {
        var ostore = new Ostore(real.Addresses);
        (await ostore.RunAsync("keyspace", "create", "bounds", "--buckets", "2")).Ends(ExitCode.Ok);
        var longest = "a" + string.Concat(Enumerable.Repeat("%FF", StoreLimits.MaxKeyBytes - 1));
        string[] keys = ["%00", "%00%00", "%01", "a", "a%00", "a%FF", longest, "b", "b%00", "bc", "~n/", "~n/a", "~n/b", "%FF"];
        foreach (var key in keys)
        {
            (await ostore.RunAsync("put", key, "1", "-k", "bounds")).Ends(ExitCode.Ok);
        }

        string[][] ranges =
        [
            [], ["--start", $"{longest}%00"], ["--prefix", "b", "--start", "a"], ["--prefix", "a", "--start", "b"], ["--start", "b", "--end", "a"],
            ["--namespace", "n", "--start", "b"], ["--namespace", "n", "--end", "b", "--start", "a"],
            .. keys.SelectMany(static key => (string[][])[["--prefix", key], ["--start", key], ["--end", key]]),
        ];
        foreach (var range in ranges)
        {
            var scanned = await ostore.RunAsync(["scan", "-k", "bounds", "--output", "json", .. range]);
            Assert.Equal(KeysOf(scanned.Lines), KeysOf((await ostore.RunAsync(["export", "-k", "bounds", .. range])).Ends(ExitCode.Ok).Records));
        }

        static IEnumerable<string> KeysOf(string[] lines) =>
            lines.Select(static line => System.Text.Json.JsonElement.Parse(line).GetProperty("key").GetString()!);
    }

    /// <summary>Runs an action before it takes the first bytes, as if a slow disk had delayed them.</summary>
    private sealed class PausingStream(Func<Task> action) : MemoryStream
    {
        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await (Length == 0 ? action() : Task.CompletedTask);
            await base.WriteAsync(buffer, cancellationToken);
        }
    }
}
