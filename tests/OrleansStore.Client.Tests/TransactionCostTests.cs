using System.Diagnostics;
using Xunit.Abstractions;

namespace OrleansStore.Client.Tests;

/// <summary>What a transaction over two buckets costs, beside a put: both against three datacenters in memory.</summary>
public sealed class TransactionCostTests(ReplicatedStoreFixture real, ITestOutputHelper output) : IClassFixture<ReplicatedStoreFixture>
{
    private const int Blocks = 6;
    private const int Keys = 100_000;

    /// <remarks>Blocks of puts and of transactions take turns, so that whatever else the machine does slows down both. The first ones warm up.</remarks>
    [Theory, Trait("Category", "Slow"), Trait("Category", "Long")]
    [InlineData(1, 300, 3)]
    [InlineData(64, 40, 6)]
    public async Task Transaction_TakesOneRoundOfVotes_WhenNobodyIsInItsWay(int callers, int rounds, double most)
    {
        using var store = real.Connect();
        var id = TestKeys.Unique();
        var (puts, transactions) = (new List<double>(), new List<double>());
        for (var block = 0; block <= Blocks; block++)
        {
            var ofPuts = await MeasureAsync(random => store.PutAsync(Key(random.Next(Keys)), "value"u8.ToArray()));
            var ofTransactions = await MeasureAsync(random =>
            {
                var first = random.Next(Keys);
                return store.Transact().Put(Key(first), "value").Put(Key((first + 1 + random.Next(Keys - 1)) % Keys), "value").CommitAsync();
            });
            if (block > 0)
            {
                puts.AddRange(ofPuts);
                transactions.AddRange(ofTransactions);
            }
        }

        // Everybody calls all the time: who takes twice as long does half as much.
        output.WriteLine(
            $"{callers} callers, random pairs of {Keys} keys: half of the puts take {MedianOf(puts):F2} ms, "
            + $"half of the transactions over two keys {MedianOf(transactions):F2} ms: {MedianOf(transactions) / MedianOf(puts):F2} times as long");
        output.WriteLine(
            $"{callers * 1000 / puts.Average():F0} puts/s, {callers * 1000 / transactions.Average():F0} transactions/s: "
            + $"{puts.Average() / transactions.Average():F2} of the puts");
        Assert.InRange(transactions.Average() / puts.Average(), 0.5, most);

        StoreKey Key(int number) => StoreKey.FromText($"{id}-{number}");

        async Task<IEnumerable<double>> MeasureAsync(Func<Random, ValueTask<WriteOutcome>> call)
        {
            var times = await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
            {
                var (random, own) = (new Random(), new double[rounds]);
                for (var round = 0; round < rounds; round++)
                {
                    var started = Stopwatch.GetTimestamp();
                    (await call(random)).ThrowIfNotApplied();
                    own[round] = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
                }

                return own;
            }));
            return times.SelectMany(static each => each);
        }
    }

    // Whoever comes first gets it, so that nobody waits for ever.
    [Fact, Trait("Category", "Slow")]
    public async Task EverybodyGetsThrough_WhenAllWantTheSameTwoKeys()
    {
        const int Callers = 16;
        const int Rounds = 10;
        using var store = real.Connect();
        var (left, right) = (StoreKey.FromText($"left-{TestKeys.Unique()}"), StoreKey.FromText($"right-{TestKeys.Unique()}"));
        var longest = await Task.WhenAll(Enumerable.Range(0, Callers).Select(async _ =>
        {
            var longest = TimeSpan.Zero;
            for (var i = 0; i < Rounds; i++)
            {
                var started = Stopwatch.GetTimestamp();
                (await store.Transact().Increment(left).Increment(right).CommitAsync(new WriteOptions { Timeout = TimeSpan.FromSeconds(50) }))
                    .ThrowIfNotApplied();
                longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(started).Ticks));
            }

            return longest;
        }));
        output.WriteLine(
            $"{Callers} callers, one pair: the longest wait was {longest.Max().TotalMilliseconds:F0} ms, "
            + $"the shortest of the longest {longest.Min().TotalMilliseconds:F0} ms");
        Assert.Equal(($"{Callers * Rounds}", $"{Callers * Rounds}"), ((await store.GetAsync(left))!.GetText(), (await store.GetAsync(right))!.GetText()));
    }

    private static double MedianOf(IEnumerable<double> times)
    {
        var sorted = times.Order().ToArray();
        return sorted[sorted.Length / 2];
    }
}
