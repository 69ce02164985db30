using OrleansStore.Client;
using OrleansStore.Storage.Testing.Contract;

namespace OrleansStore.TestKit.Behaviours;

/// <content>What a round of a transaction that reads, computes and writes sees, and when it is repeated.</content>
public abstract partial class StoreBehaviour
{
    [ContractFact]
    public async Task Transact_ShowsItsOwnWrites()
    {
        await PutAsync(Key("{own}/a"), "old");
        await PutAsync(Key("{own}/c"), "gone");
        await PutAsync(Key("{own}/d"), "kept");

        await Store.TransactAsync(async tx =>
        {
            tx.Put(Key("{own}/a"), (await tx.GetAsync(Key("{own}/a")))!.GetText() + "+1");
            tx.Put(Key("{own}/a"), (await tx.GetAsync(Key("{own}/a")))!.GetText() + "+2");
            tx.Put(Key("{own}/b"), "new");
            tx.Put(Key("{own}outside"), "x");
            tx.Delete(Key("{own}/c"));
            Assert.Null(await tx.GetAsync(Key("{own}/c")));
            Assert.Equal(["old+1+2", "new", "kept"], (await tx.ListAsync(Key("{own}/"))).Select(static item => item.GetText()));
        });

        Assert.Equal("old+1+2", (await Store.GetAsync(Key("{own}/a")))!.GetText());
    }

    [ContractFact]
    public async Task Transact_IncrementsWithoutAConflict_AndShowsItsOwnIncrements()
    {
        var rounds = 0;
        await PutAsync(Key("{sum}/read"), "7");

        await Store.TransactAsync(async tx =>
        {
            rounds++;
            tx.Increment(Key("{sum}busy"), 2);
            tx.Increment(Key("{sum}busy"), -5, min: 0);
            await PutAsync(Key("{sum}busy"), "10");
            tx.Put(Key("{sum}/put"), "1");
            tx.Increment(Key("{sum}/put"));
            tx.Increment(Key("{sum}/read"));
            Assert.Equal(["2", "8"], (await tx.ListAsync(Key("{sum}/"))).Select(static item => item.GetText()));
        });

        Assert.Equal((1, "7", "8"), (rounds, (await Store.GetAsync(Key("{sum}busy")))!.GetText(), (await Store.GetAsync(Key("{sum}/read")))!.GetText()));
    }

    [ContractTheory]
    [InlineData("guard")]
    [InlineData("bound")]
    [InlineData("bound and read")]
    public async Task Transact_FailsForGood_WhenAConditionIsFalseAndItsReadsAreUnchanged(string condition)
    {
        var (taken, other, rounds) = (Key("taken"), Key("other"), 0);
        await PutAsync(taken, "0");

        var failure = await Assert.ThrowsAsync<StoreException>(async () => await Store.TransactAsync(async tx =>
        {
            rounds++;
            await tx.UpdateAsync(other, "x");
            if (condition == "guard")
            {
                tx.When(Guard.NotExists(taken));
                return;
            }

            tx.Increment(taken, -1, min: 0);
            tx.Increment(taken, 5);
            await tx.GetAsync(condition == "bound" ? other : taken);
        }));

        Assert.Equal((ErrorCode.PreconditionFailed, false, false), (failure.Code, failure.IsTransient, await Store.ExistsAsync(other)));
        Assert.Contains($"'{taken}'", failure.Message, StringComparison.Ordinal);
        Assert.InRange(rounds, 1, 2);
    }

    [ContractFact]
    public async Task Transact_IsRepeated_WhenItsOwnConditionFollowsAChangingRecord()
    {
        var rounds = 0;
        await PutAsync(Key("outside"), "0");

        await Store.TransactAsync(async tx =>
        {
            tx.When(Guard.RevisionIn(Key("outside"), (await Store.GetAsync(Key("outside")))!.Revision));
            if (++rounds < 4)
            {
                await PutAsync(Key("outside"), $"{rounds}");
            }
        });

        Assert.Equal(4, rounds);
    }

    [ContractTheory]
    [InlineData("c", null, "1 2 new")]
    [InlineData("a", null, "new 2")]
    [InlineData(null, "a", "2")]
    [InlineData("c", "b", "1 new")]
    public async Task Transact_IsRepeated_WhenOthersChangeWhatItHasListed(string? put, string? deleted, string expected)
    {
        await PutAsync(Key("{list}/a"), "1");
        await PutAsync(Key("{list}/b"), "2");
        var rounds = 0;

        await Store.TransactAsync(async tx =>
        {
            tx.Put(Key("summary"), string.Join(' ', (await tx.ListAsync(Key("{list}/"))).Select(static item => item.GetText())));
            if (++rounds == 1)
            {
                var change = Store.Transact();
                _ = put is null ? change : change.Put(Key("{list}/" + put), "new");
                _ = deleted is null ? change : change.Delete(Key("{list}/" + deleted));
                (await change.CommitAsync()).ThrowIfNotApplied();
            }
        });

        Assert.Equal((2, expected), (rounds, (await Store.GetAsync(Key("summary")))!.GetText()));
    }

    // Write skew: each would be right alone, and they write different keys.
    [ContractFact]
    public async Task Transact_LetsOneAddToAnEmptyList_WhenAllHaveSeenItEmpty()
    {
        const int callers = 4;
        var (seen, allHaveSeen) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

        var added = await Task.WhenAll(Enumerable.Range(0, callers).Select(async caller => await Store.TransactAsync(async tx =>
        {
            var isFree = (await tx.ListAsync(Key("{room}/"))).IsEmpty;
            if (Interlocked.Increment(ref seen) == callers)
            {
                allHaveSeen.SetResult();
            }

            await allHaveSeen.Task.WaitAsync(TimeSpan.FromMinutes(1));
            if (isFree)
            {
                tx.Put(Key($"{{room}}/{caller}"), "booked");
                tx.Put(Key($"guest{caller}"), "has a room");
            }

            return isFree;
        })));

        Assert.Single(added, static isAdded => isAdded);
    }

    [ContractFact]
    public async Task Transact_IsRepeated_WhenItFailsOnAStateThatNeverWas()
    {
        (await Store.Transact().Put(Key("left"), "1").Put(Key("right"), "1").CommitAsync()).ThrowIfNotApplied();
        var rounds = 0;

        var both = await Store.TransactAsync(async tx =>
        {
            var left = (await tx.GetAsync(Key("left")))!.GetText();
            if (++rounds == 1)
            {
                (await Store.Transact().Put(Key("left"), "2").Put(Key("right"), "2").CommitAsync()).ThrowIfNotApplied();
            }

            return left == (await tx.GetAsync(Key("right")))!.GetText() ? left : throw new InvalidDataException("The two differ.");
        });

        Assert.Equal((2, "2"), (rounds, both));
    }

    [ContractFact]
    public async Task Transact_WritesNothing_WhenItFailsOnWhatIsThere()
    {
        var rounds = new List<StoreTransaction>();

        await Assert.ThrowsAsync<InvalidDataException>(async () => await Store.TransactAsync(async tx =>
        {
            rounds.Add(tx);
            await Task.WhenAll(Enumerable.Range(0, Spread).Select(i => tx.GetAsync(Key($"absent{i % 10}")).AsTask()));
            tx.Put(Key("never"), "x");
            throw new InvalidDataException("Not enough money.");
        }));

        Assert.Null(await Store.GetAsync(Key("never")));
        Assert.Throws<InvalidOperationException>(() => Assert.Single(rounds).Put(Key("late"), "x"));
    }
}
