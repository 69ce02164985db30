using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Locks;

[Trait("Category", "Unit")]
public sealed class LockLineTests
{
    private readonly BucketState _state = BucketState.Create(BucketLimits.Default);
    private ulong _lastNonce;

    [Fact]
    public void Lock_IsHeldInOneCommand_WhenItIsFree()
    {
        var answer = _state.Write(0, Transaction.Of(Request("job")));

        Assert.Equal((WriteStatus.Applied, new Revision(1)), (answer.Status, answer.Revision));
        Assert.Equal([OperationOutcome.Created], answer.Operations.ToArray());
        Assert.Equal(1, _state.LockCount);
    }

    [Fact]
    public void Lock_IsRefused_WhenOthersHoldItAndTheRequestDoesNotWait()
    {
        Take("job");
        Assert.Equal(WriteStatus.LockHeld, _state.Write(0, Transaction.Of(Request("job"))).Status);
        Assert.Equal(1, _state.LockCount);
    }

    [Fact]
    public void FencedWrite_ChangesNothing_WhenTheLockIsLost()
    {
        var first = Take("{job}");
        Assert.Equal(WriteStatus.Applied, Put(first, "1").Status);

        _state.Write(0, Transaction.Of(Operation.Delete(first.Key)));
        Assert.Equal(WriteStatus.LockLost, Put(first, "2").Status);
        var second = Take("{job}");
        Assert.Equal(WriteStatus.LockLost, Put(first, "2").Status);

        Assert.Equal("1", _state.ValueOf("{job}/a"));
        Assert.True(second.Fence > first.Fence);
        Assert.Equal(WriteStatus.Applied, Put(second, "3").Status);
    }

    // Of a failed condition and a lost lock the caller hears the one that it stated first.
    [Fact]
    public void FencedWrite_NamesTheCondition_WhenTheLockIsHeld()
    {
        var token = Take("{job}");
        var answer = _state.Write(0, new Transaction([Guard.HoldsLock(token), Guard.Exists(Make.Key("{job}/a"))], [Make.Put("{job}/a", "1")]));
        Assert.Equal((WriteStatus.PreconditionFailed, 1), (answer.Status, answer.FailedGuard));
    }

    [Fact]
    public void Waiters_HoldTheLockInTheOrderInWhichTheyCame()
    {
        var places = new List<LockToken> { Take("job") };
        for (var i = 0; i < 20; i++)
        {
            places.Add(Take("job", waits: true));
        }

        for (var turn = 0; turn < places.Count; turn++)
        {
            Assert.Equal([turn], Enumerable.Range(0, places.Count).Where(i => Holds(places[i])));
            _state.Write(0, Transaction.Of(Operation.Delete(places[turn].Key)));
        }

        Assert.Equal(0, _state.LockCount);
    }

    [Fact]
    public void Waiter_IsNoHolder_ThoughItHasAPlace()
    {
        Take("{job}");
        var waiter = Take("{job}", waits: true);
        Assert.Equal(WriteStatus.LockLost, Put(waiter, "1").Status);
    }

    [Fact]
    public void Semaphore_HasAsManyHoldersAsPermits()
    {
        var places = Enumerable.Range(0, 5).Select(_ => Take("pool", permits: 3, waits: true)).ToList();
        Assert.Equal([true, true, true, false, false], places.Select(Holds));

        _state.Write(0, Transaction.Of(Operation.Delete(places[1].Key)));
        Assert.Equal([true, false, true, true, false], places.Select(Holds));
    }

    // Whoever asked for one permit is alone, whatever others believe.
    [Fact]
    public void Lock_IsNotShared_WhenCallersNameDifferentPermits()
    {
        var shared = Take("pool", permits: 3);
        var alone = Take("pool", waits: true);
        var late = Take("pool", permits: 3, waits: true);
        Assert.Equal([true, false, false], new[] { shared, alone, late }.Select(Holds));

        _state.Write(0, Transaction.Of(Operation.Delete(shared.Key)));
        Assert.Equal([true, false], new[] { alone, late }.Select(Holds));
    }

    [Fact]
    public void Request_GetsTheSamePlace_WhenItIsRepeated()
    {
        var request = Transaction.Of(Request("job", waits: true));
        var first = _state.Write(0, request, Make.WithKey("k"));
        var again = _state.Write(0, request, Make.WithKey("k"));
        Assert.Equal(first, again);
        Assert.Equal(1, _state.LockCount);
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("job", "job/1")]
    [InlineData("job", "jo")]
    public void Locks_OfOtherNames_DoNotMeet(string one, string other)
    {
        Assert.True(Holds(Take(one)));
        Assert.True(Holds(Take(other)));
    }

    [Fact]
    public void Line_HasAnEnd()
    {
        for (var i = 0; i < StoreLimits.MaxLockLine; i++)
        {
            Take("job", waits: true);
        }

        Assert.Equal(WriteStatus.LockHeld, _state.Write(0, Transaction.Of(Request("job", waits: true))).Status);
    }

    [Fact]
    public void Lines_AreTheSame_WhenTheStateComesFromASnapshot()
    {
        _state.Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Coordination));
        var held = Take("{job}");
        var waits = Take("{job}", waits: true);

        var restored = Make.Decode(Make.Encode(_state.TakeView()));

        Assert.Equal(2, restored.LockCount);
        Assert.Equal(StateHash.Compute(_state.TakeView()), StateHash.Compute(restored.TakeView()));
        var write = new Transaction([Guard.HoldsLock(waits)], [Make.Put("{job}/a", "1")]);
        Assert.Equal(WriteStatus.LockLost, restored.Write(1, write).Status);
        restored.Write(1, Transaction.Of(Operation.Delete(held.Key)));
        Assert.Equal(WriteStatus.Applied, restored.Write(1, write).Status);
    }

    // The model is a list for each name.
    [Fact]
    public void Locks_DoWhatAListWould_InRandomRuns()
    {
        Seeds.ForEach(40, seed =>
        {
            var random = new TestRandom(seed);
            var state = BucketState.Create(BucketLimits.Default);
            var lines = new Dictionary<string, List<(LockToken Token, int Permits)>>();
            var lastFence = new Dictionary<string, Revision>();
            for (ulong step = 1; step <= 300; step++)
            {
                var name = $"n{random.Below(3)}";
                var line = lines.TryGetValue(name, out var known) ? known : lines[name] = [];
                if (line.Count > 0 && random.Chance(45))
                {
                    var leaves = random.Pick(line);
                    state.Write(0, Transaction.Of(Operation.Delete(leaves.Token.Key)));
                    line.Remove(leaves);
                }
                else
                {
                    var (permits, waits) = (1 + random.Below(3), random.Chance(70));
                    var isFree = line.Count < permits && line.TrueForAll(place => place.Permits == permits);
                    var answer = state.Write(
                        0, Transaction.Of(Operation.Lock(new LockToken(Make.Key(name), Revision.None, step), TimeSpan.FromSeconds(9), permits, waits)));
                    Assert.Equal(isFree || waits ? WriteStatus.Applied : WriteStatus.LockHeld, answer.Status);
                    if (answer.Status == WriteStatus.Applied)
                    {
                        Assert.Equal(isFree ? OperationOutcome.Created : OperationOutcome.Waiting, Assert.Single(answer.Operations));
                        Assert.True(answer.Revision > lastFence.GetValueOrDefault(name));
                        lastFence[name] = answer.Revision;
                        line.Add((new LockToken(Make.Key(name), answer.Revision, step), permits));
                    }
                }

                for (var i = 0; i < line.Count; i++)
                {
                    var holds = i < line[i].Permits && line.Take(i).All(place => place.Permits == line[i].Permits);
                    Assert.Equal(holds ? -1 : 0, state.FindFailedGuard(new Transaction([Guard.HoldsLock(line[i].Token)], [])));
                }
            }

            Assert.Equal(lines.Values.Sum(line => line.Count), state.LockCount);
        });
    }

    private Operation Request(string name, int permits = 1, bool waits = false) =>
        Operation.Lock(new LockToken(Make.Key(name), Revision.None, ++_lastNonce), TimeSpan.FromSeconds(10), permits, waits, Make.Value("me"));

    private LockToken Take(string name, int permits = 1, bool waits = false)
    {
        var answer = _state.Write(0, Transaction.Of(Request(name, permits, waits)));
        Assert.Equal(WriteStatus.Applied, answer.Status);
        return new LockToken(Make.Key(name), answer.Revision, _lastNonce);
    }

    private bool Holds(LockToken token) => _state.FindFailedGuard(new Transaction([Guard.HoldsLock(token)], [])) < 0;

    private WriteResult Put(LockToken token, string value) => _state.Write(0, Transaction.Of(Make.Put("{job}/a", value), Guard.HoldsLock(token)));
}
