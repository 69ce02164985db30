using System.Net;
using OrleansStore.Grains.Tests.Harness;
using Xunit.Abstractions;

namespace OrleansStore.Grains.Tests.Backups;

/// <summary>Real processes take backups while transfers run and datacenters are killed. Each backup is restored into a new store.</summary>
[Collection(nameof(AloneCollection)), Trait("Category", "Slow")]
public sealed class TransferBackupTests(ITestOutputHelper output) : IDisposable
{
    private readonly TestFolder _folder = new();

    private string TargetFlag => $"--backup-target main=file:{_folder.Child("backups")}";

    [Fact]
    public Task RestoredStore_HasTheSumAndEveryEarlierWrite() => RunAsync(count: 2);

    [Fact, Trait("Category", "Long")]
    public Task RestoredStore_HasTheSumAndEveryEarlierWrite_ForTwentyBackups() => RunAsync(count: 20);

    public void Dispose() => _folder.Dispose();

    /// <summary>Starts an operation and returns its last state; null if the process does not answer.</summary>
    private static async Task<Answer?> RunOperationAsync(StoreClient client, string path, string? body = null)
    {
        var answer = await client.TrySendAsync("POST", path, body, body is null ? [] : [("Content-Type", "application/json")]);
        while (answer is { Status: HttpStatusCode.OK or HttpStatusCode.Accepted } && answer["state"] == "running")
        {
            answer = await client.TrySendAsync("GET", $"/v1/backup-operations/{answer["id"]}?wait=2s");
        }

        return answer;
    }

    private static bool HasSucceeded(Answer? operation) =>
        operation is { Status: HttpStatusCode.OK or HttpStatusCode.Accepted } && operation["state"] == "succeeded";

    private async Task RunAsync(int count)
    {
        List<(string Id, string[] Receipts)> backups = [];

        // The hold is long enough for a busy machine. It ends as soon as the cut is found.
        await using (var cluster = await OrleansProcesses.StartAsync(_ => $"{TargetFlag} --backup-hold 3s"))
        {
            await using var load = new TransferLoad(cluster.Clients);
            for (var round = 0; round < count; round++)
            {
                await load.MoreAsync(100);

                // Every other backup meets a kill, and every fourth of these hits its runner.
                var runner = round % ProcessGroup.Size;
                int? victim = round % 2 == 0 ? null : (runner + (round % 8 == 3 ? 0 : 1)) % ProcessGroup.Size;
                var taking = TakeAsync(cluster, runner, load);
                if (victim is { } killed)
                {
                    await Task.Delay(new Random(round).Next(300));
                    await cluster[killed].KillAsync();
                }

                backups.Add(await taking);
                if (victim is { } restarted && round < count - 1)
                {
                    cluster.Start(restarted);
                    await Until.TrueAsync("the datacenter is ready again", cluster.Clients[restarted].IsReadyAsync, seconds: 180);
                }
            }
        }

        foreach (var (id, receipts) in backups)
        {
            await RestoreAndVerifyAsync(id, receipts);
        }
    }

    /// <summary>Takes a backup. If that fails, the next datacenter tries.</summary>
    private async Task<(string Id, string[] Receipts)> TakeAsync(ProcessGroup cluster, int runner, TransferLoad load)
    {
        (Answer? Operation, string[] Receipts) last = (null, []);
        await Until.TrueAsync("a backup succeeds", async () =>
        {
            last.Receipts = load.Acknowledged;
            last.Operation = await RunOperationAsync(cluster.Clients[runner++ % ProcessGroup.Size], "/v1/backups");
            output.WriteLine($"after {last.Receipts.Length} transfers: {last.Operation?.ToString() ?? "no answer"}");
            return HasSucceeded(last.Operation);
        }, seconds: 300);
        return (last.Operation!["backup"], last.Receipts);
    }

    private async Task RestoreAndVerifyAsync(string id, string[] receipts)
    {
        var port = FreePorts.Take(2);
        await using var run = new SiloRun(
            _folder.Path, $"--datacenter new --http 127.0.0.1:{port} --peers new=127.0.0.1:{port + 1} --buckets 8 --data {id} {TargetFlag}");
        using var store = new StoreClient((await run.ReadyAsync(1))[0]);

        var operation = await RunOperationAsync(store, "/v1/restores", $$"""{"backup":"{{id}}"}""");

        Assert.True(HasSucceeded(operation), $"{operation} {run.Errors}");
        await TransferLoad.VerifyAsync(store, receipts);
    }
}
