using System.Globalization;
using OrleansStore.Client;
using OrleansStore.Storage.Testing.Contract;

namespace OrleansStore.TestKit.Behaviours;

/// <content>Transactions over keys of several buckets.</content>
public abstract partial class StoreBehaviour
{
    // Of so many partitions not all are in one bucket.
    private const int Spread = 20;

    [ContractFact]
    public async Task Transaction_ChangesKeysOfSeveralBuckets_OrNone()
    {
        var put = Store.Transact();
        for (var i = 0; i < Spread; i++)
        {
            put.Put(Key($"spread{i}"), $"{i}");
        }

        var applied = (await put.CommitAsync()).ThrowIfNotApplied();
        Assert.Equal(Enumerable.Repeat(OperationOutcome.Created, Spread), applied.Operations);
        Assert.Equal(Revision.None, applied.Revision);

        var failed = await Store.Transact().When(Guard.Exists(Key("spread0"))).When(Guard.NotExists(Key("spread1"))).Put(Key("spread2"), "x")
            .Delete(Key("spread3")).CommitAsync();
        Assert.Equal(1, Assert.IsType<WriteOutcome.PreconditionFailed>(failed).FailedGuard);
        var read = Store.Transact().Increment(Key("spread4"), 10);
        for (var i = 0; i < Spread; i++)
        {
            read.Get(Key($"spread{i}"));
        }

        var results = (await read.CommitAsync()).ThrowIfNotApplied().Results;
        Assert.Equal(14, results[0].Number);
        Assert.Equal(Enumerable.Range(0, Spread).Select(i => $"{i}"), results.Skip(1).Select(result => result.Items[0].GetText()));
        Assert.Equal("14", (await Store.GetAsync(Key("spread4")))!.GetText());
    }

    // The buckets of the common keys see the same steps as before.
    [ContractTheory]
    [InlineData(Spread, Spread, 2)]
    [InlineData(2, Spread, 1)]
    [InlineData(Spread, 1, 1)]
    public async Task Transaction_IsRefused_WhenItsIdBelongsToOneThatDiffersInSomeBuckets(int firstKeys, int secondKeys, int lastStep)
    {
        var options = new WriteOptions { IdempotencyKey = $"{_id}-reused" };
        (await Count(firstKeys, 1).CommitAsync(options)).ThrowIfNotApplied();

        var e = await Assert.ThrowsAsync<StoreException>(async () => await Count(secondKeys, lastStep).CommitAsync(options));

        Assert.Equal(ErrorCode.IdempotencyMismatch, e.Code);
        Assert.Equal("1", (await Store.GetAsync(Key("reused0")))!.GetText());

        TransactionBuilder Count(int keys, int last) =>
            Enumerable.Range(0, keys).Aggregate(Store.Transact(), (builder, i) => builder.Increment(Key($"reused{i}"), i == keys - 1 ? last : 1));
    }

    [ContractFact]
    public async Task Transaction_HappensOnce_WhenItsIdIsSentAgain_ToSeveralBuckets()
    {
        var options = new WriteOptions { IdempotencyKey = $"{_id}-spread" };
        var builder = Store.Transact();
        for (var i = 0; i < 4; i++)
        {
            builder.Increment(Key($"counted{i}"));
        }

        var (first, second) = ((await builder.CommitAsync(options)).ThrowIfNotApplied(), (await builder.CommitAsync(options)).ThrowIfNotApplied());
        Assert.Equal(first.Results.Select(static result => result.Number), second.Results.Select(static result => result.Number));
        Assert.Equal("1", (await Store.GetAsync(Key("counted3")))!.GetText());
        Assert.Equal(OutcomeStatus.Applied, (await Store.GetOutcomeAsync(Key("counted2"), first.RequestId)).Status);
    }

    [ContractFact]
    public async Task Increment_SetsItsTimeToLive_OnlyWhenItCreatesTheRecord()
    {
        await Store.IncrementAsync(Key("window"), options: new WriteOptions { TimeToLive = TimeSpan.FromHours(1) }).ThrowIfNotApplied();
        var created = await Store.GetAsync(Key("window"));

        await Store.IncrementAsync(Key("window"), options: new WriteOptions { TimeToLive = TimeSpan.FromDays(9) }).ThrowIfNotApplied();

        var counted = await Store.GetAsync(Key("window"));
        Assert.NotNull(created!.ExpiresAt);
        Assert.Equal(("2", created.ExpiresAt), (counted!.GetText(), counted.ExpiresAt));
    }

    [ContractFact]
    public async Task Outcome_OfARejectedIncrement_NamesTheReason()
    {
        await Store.PutAsync(Key("text"), "no number"u8.ToArray()).ThrowIfNotApplied();
        var options = new WriteOptions { IdempotencyKey = $"{_id}-increment" };
        await Assert.ThrowsAsync<StoreException>(() => Store.IncrementAsync(Key("text"), options: options).AsTask());
        var tooHigh = await Store.IncrementAsync(Key("bounded"), by: 5, max: 1);

        var ofText = await Store.GetOutcomeAsync(Key("text"), RequestId.ForKey(options.IdempotencyKey));
        var ofBounded = await Store.GetOutcomeAsync(Key("bounded"), tooHigh.RequestId);

        Assert.Equal((OutcomeStatus.Rejected, WriteStatus.NotANumber), (ofText.Status, ofText.Result?.Status));
        Assert.Equal((OutcomeStatus.Rejected, WriteStatus.OutOfRange), (ofBounded.Status, ofBounded.Result?.Status));
    }

    [ContractFact]
    public async Task Transact_AdvancesThePositionOfItsOptions()
    {
        var seen = new StorePosition();
        var before = seen.ToString();

        await Store.TransactAsync(
            transaction =>
            {
                transaction.Put(Key("seen"), "x");
                return ValueTask.CompletedTask;
            },
            new WriteOptions { Seen = seen });

        Assert.NotEqual(before, seen.ToString());
    }

    [ContractFact]
    public async Task Transaction_OverSeveralBuckets_TakesEitherBranch()
    {
        var builder = Store.Transact().When(Guard.NotExists(Key("spread0"))).Else(Operation.Delete(Key("spread0")));
        for (var i = 0; i < Spread; i++)
        {
            builder.Put(Key($"spread{i}"), "x");
        }

        foreach (var succeeds in new[] { true, false, true })
        {
            var applied = Assert.IsType<WriteOutcome.Applied>(await builder.CommitAsync());
            var outcome = await Store.GetOutcomeAsync(Key("spread1"), applied.RequestId);
            Assert.Equal((succeeds, succeeds), (applied.Succeeded, outcome.Result!.Succeeded));
        }
    }

    [ContractFact]
    public async Task Transact_MovesBetweenAccounts_WhateverOthersDo()
    {
        const int accounts = 4;
        for (var i = 0; i < accounts; i++)
        {
            await PutAsync(Key($"account{i}"), "100");
        }

        await Task.WhenAll(Enumerable.Range(0, 4).Select(mover => Task.Run(async () =>
        {
            for (var i = 0; i < 5; i++)
            {
                var (from, to) = (Key($"account{(mover + i) % accounts}"), Key($"account{(mover + i + 1) % accounts}"));
                await Store.TransactAsync(async tx =>
                {
                    var (left, right) = (Number(await tx.GetAsync(from)), Number(await tx.GetAsync(to)));
                    tx.Put(from, $"{left - 7}");
                    tx.Put(to, $"{right + 7}");
                });
                Assert.Equal(100 * accounts, await SumAsync());
            }
        })));

        ValueTask<int> SumAsync() => Store.TransactAsync(async tx =>
        {
            var sum = 0;
            for (var i = 0; i < accounts; i++)
            {
                sum += Number(await tx.GetAsync(Key($"account{i}")));
            }

            return sum;
        });

        static int Number(StoreItem? item) => int.Parse(item!.GetText(), CultureInfo.InvariantCulture);
    }

    [ContractFact]
    public async Task Lock_ProtectsWritesOfOtherBuckets()
    {
        await using var held = await Store.AcquireLockAsync(_id + "far");
        for (var i = 0; i < 5; i++)
        {
            Assert.IsType<WriteOutcome.Applied>(await held.Store.PutAsync(Key($"far{i}"), Bytes("mine")));
        }
    }

    // A former holder must change nothing, in whatever buckets the keys are.
    [ContractFact]
    public async Task LostLock_StopsTransactions_OverOtherBuckets()
    {
        var held = await Store.AcquireLockAsync(_id + "fence");
        Assert.IsType<WriteOutcome.Applied>(await WriteAllAsync("mine"));
        await held.DisposeAsync();
        await using var next = await Store.AcquireLockAsync(_id + "fence");

        var e = await Assert.ThrowsAsync<StoreException>(async () => await WriteAllAsync("late"));
        Assert.Equal(ErrorCode.LockLost, e.Code);
        for (var i = 0; i < 5; i++)
        {
            Assert.Equal("mine", (await Store.GetAsync(Key($"fenced{i}")))!.GetText());
        }

        ValueTask<WriteOutcome> WriteAllAsync(string text)
        {
            var builder = held.Store.Transact();
            for (var i = 0; i < 5; i++)
            {
                builder.Put(Key($"fenced{i}"), text);
            }

            return builder.CommitAsync();
        }
    }
}
