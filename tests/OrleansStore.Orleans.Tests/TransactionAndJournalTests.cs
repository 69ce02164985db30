using Orleans.Transactions;
using OrleansStore.Orleans.Tests.Support;
using OrleansStore.Orleans.TestSilo;
using Xunit.Abstractions;

namespace OrleansStore.Orleans.Tests;

/// <summary>Orleans' transactions and journaled grains on our grain storage.</summary>
[Collection(StoreSilo.Collection), Trait("Category", "Slow"), Trait("Category", "Long")]
public sealed class TransactionAndJournalTests(ITestOutputHelper output)
{
    [Fact]
    public async Task AcknowledgedChanges_SurviveOnce_WhenADatacenterAndEachSiloAreKilled()
    {
        await using var datacenters = await OrleansProcesses.StartAsync(_ => "--buckets 4 --primary dc1");
        await using var application = new Application([.. datacenters.Clients.Select(client => client.Address.ToString())]);
        await application.StartAsync();
        var accounts = application.Client.GetGrain<IAccountGrain>(3);
        var log = application.Client.GetGrain<IJournalGrain>(0, "OrleansStore.Orleans.TestSilo.LogJournalGrain");
        var state = application.Client.GetGrain<IJournalGrain>(0, "OrleansStore.Orleans.TestSilo.StateJournalGrain");
        Writer[] writers = [new(accounts.BookAsync), new(entry => log.RaiseAsync($"{entry}")), new(entry => state.RaiseAsync($"{entry}"))];

        await WriteDuringAsync(() => Task.CompletedTask);
        await Application.RetryAsync(async () => await Record.ExceptionAsync(() => accounts.BookAsync(-1)) as OrleansTransactionAbortedException
            ?? throw new TimeoutException("The transaction was not aborted."));
        await WriteDuringAsync(datacenters[0].KillAsync);
        foreach (var silo in Enumerable.Range(0, Application.Size))
        {
            await WriteDuringAsync(async () =>
            {
                await application[silo].KillAsync();
                await application.StartSiloAsync(silo);
            });
        }

        var entries = await Application.RetryAsync(accounts.ReadAsync);
        Assert.All(entries, account => Assert.Equal(entries[0], account));
        Assert.DoesNotContain(-1, entries[0]);
        writers[0].Verify(entries[0]);
        writers[1].Verify([.. (await Application.RetryAsync(log.ReadAsync)).Select(int.Parse)]);
        writers[2].Verify([.. (await Application.RetryAsync(state.ReadAsync)).Select(int.Parse)]);
        output.WriteLine($"Acknowledged transactions, log events and state events: {string.Join(", ", writers.Select(each => each.Acknowledged.Count))}");

        async Task WriteDuringAsync(Func<Task> fault)
        {
            var over = new TaskCompletionSource();
            var (before, load) = (writers[0].Acknowledged.Count, Task.WhenAll(writers.Select(writer => writer.RunAsync(over.Task))));
            await Until.TrueAsync("transactions commit", () => writers[0].Acknowledged.Count > before + 3);
            await fault();
            over.SetResult();
            await load;
        }
    }

    /// <summary>Writes rising numbers, and a new one in each attempt.</summary>
    private sealed class Writer(Func<int, Task> write)
    {
        private int _last;

        public List<int> Acknowledged { get; } = [];

        /// <summary>Continues until ten writes have been acknowledged after a fault.</summary>
        public async Task RunAsync(Task faultIsOver)
        {
            for (var left = 10; left > 0; left -= faultIsOver.IsCompleted ? 1 : 0)
            {
                Acknowledged.Add(await Application.RetryAsync(async () =>
                {
                    await write(++_last);
                    return _last;
                }));
            }
        }

        public void Verify(int[] stored)
        {
            Assert.Distinct(stored);
            Assert.Equal(Acknowledged, stored.Intersect(Acknowledged));
        }
    }
}
