using System.Collections.Immutable;
using System.Globalization;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Parts;

/// <summary>Some buckets, each one state, and transactions over them. Messages come in any order, some late, twice or never; routers die after any step;
/// callers send their requests again.</summary>
internal sealed class PartWorld
{
    private const int Accounts = 3;
    private const int Balance = 100;

    // Callers give up long before buckets forget their requests.
    private const int CallersTime = 8000;

    private readonly TestRandom _random;
    private readonly BucketState[] _buckets;
    private readonly List<Action> _messages = [];
    private readonly List<Request> _requests = [];
    private long _now;
    private int _told;

    public PartWorld(ulong seed)
    {
        _random = new TestRandom(seed);
        _buckets = new BucketState[2 + _random.Below(2)];
        for (var i = 0; i < _buckets.Length; i++)
        {
            _buckets[i] = BucketState.Create(BucketLimits.Default
                with { KeyRetention = TimeSpan.FromSeconds(20), SessionIdleTimeout = TimeSpan.FromSeconds(20), AllowedClockLead = TimeSpan.FromSeconds(1) });
            _buckets[i].Apply(new RaiseFeatureLevelCommand(Make.At(0), FeatureLevels.Coordination));
            for (var account = 0; account < Accounts; account++)
            {
                _buckets[i].Put(0, $"account-{account}", Balance.ToString(CultureInfo.InvariantCulture));
            }
        }
    }

    public Dictionary<string, int> Reached { get; } = [];

    /// <summary>Runs until all is quiet, and checks what came of it.</summary>
    public void Run(int steps)
    {
        for (var i = 0; i < steps; i++)
        {
            Step();
        }

        // Everybody hears of everything, and what is left the buckets settle among themselves.
        for (var i = 0; _messages.Count > 0 || _buckets.Any(static bucket => bucket.PreparedCount > 0); i++)
        {
            Assert.True(i < 20_000, "a lock outlives its transaction");
            _now += 10;
            Deliver();
            if (_messages.Count == 0)
            {
                SettleLate();
            }
        }

        foreach (var request in _requests)
        {
            Check(request);
        }

        Assert.Equal(
            _buckets.Length * Accounts * Balance, _buckets.Sum(bucket => Enumerable.Range(0, Accounts).Sum(account => Number(bucket, $"account-{account}"))));
    }

    private void Step()
    {
        _now += _random.Below(_random.Chance(3) ? 3000 : 40);
        switch (_random.Below(12))
        {
            case 0 or 1:
                Begin();
                break;
            case 2 when _requests.Count > 0:
                // The caller sends it again, over another router.
                Attempt(_random.Pick(_requests), 0);
                break;
            case 3 when _requests.Count > 0:
                AskForOutcome(_random.Pick(_requests));
                break;
            case 4:
                SettleLate();
                break;
            case 5:
                // A write of one bucket, between the others.
                _random.Pick(_buckets).Write(_now, Transaction.Of(Operation.Increment(Make.Key("other"))));
                break;
            case 6:
                var at = _random.Below(_buckets.Length);
                _buckets[at] = Make.Decode(Make.Encode(_buckets[at].TakeView()));
                break;
            default:
                Deliver();
                break;
        }
    }

    private void Begin()
    {
        var request = new Request(_requests.Count, _random.Below(3), _told, _random.Chance(50) ? Make.WithKey($"r{_requests.Count}")
            : new RequestIdentity(RequestId.ForSession(SessionId.Create(Make.At(_now), 7, (ulong)_requests.Count), 1))) { Sent = _now };
        _requests.Add(request);
        for (var i = 0; i < _buckets.Length; i++)
        {
            var (from, to) = (Make.Key($"account-{_random.Below(Accounts)}"), Make.Key($"account-{_random.Below(Accounts)}"));
            var once = Operation.Increment(Make.Key($"once-{request.Number}"));
            request.Parts.Add(request.Kind switch
            {
                // Reads everything.
                0 => new Transaction([],
                    [.. Enumerable.Range(0, Accounts).Select(static account => Operation.Get(Make.Key($"account-{account}"))), Operation.Get(Make.Key("all"))]),

                // Takes from the first bucket and gives to the last, unless there is nothing left.
                1 => new Transaction(
                    [], i == 0 ? [Operation.Increment(from, -30, min: 0), once] : i == _buckets.Length - 1 ? [Operation.Increment(to, 30), once] : [once]),

                // Counts in all, if the caller's guard holds.
                _ => new Transaction([Guard.NotExists(Make.Key($"once-{request.Number}"))], [Operation.Increment(Make.Key("all")), once]),
            });
        }

        Attempt(request, 0);
    }

    private void Attempt(Request request, int tries)
    {
        if (_now - request.Sent > CallersTime)
        {
            return;
        }

        var attempt = new UInt128(_random.Next(), _random.Next());
        var made = _buckets.Select(bucket => new WallTime(Math.Max(Make.At(_now).UnixMilliseconds, bucket.AppliedTime.UnixMilliseconds))).ToArray();
        var votes = new Vote?[_buckets.Length];
        for (var i = 0; i < _buckets.Length; i++)
        {
            var bucket = i;
            var others = Enumerable.Range(0, _buckets.Length).Where(other => other != bucket).Select(
                other => new Participant(new BucketId((uint)other), made[other])).ToImmutableArray();
            var part = new TransactionPart(new PartId(made[bucket], attempt), others, TimeSpan.FromMilliseconds(500), request.Identity, request.Parts[bucket]);
            Send(() => _buckets[bucket].Apply(new PrepareCommand(Make.At(_now), part)).Vote!, vote =>
            {
                votes[bucket] = vote.Status == VoteStatus.None ? null : vote;
                Conclude(request, tries, votes, verdict => _buckets.Select((_, to) => (to, new PartId(made[to], attempt), verdict)));
            });
        }
    }

    private void Conclude(Request request, int tries, Vote?[] votes, Func<PartVerdict, IEnumerable<(int Bucket, PartId Id, PartVerdict Verdict)>> tell)
    {
        // The router may have died.
        if (_random.Chance(10))
        {
            Count("died");
            return;
        }

        if (Array.TrueForAll(votes, static vote => vote is { Status: VoteStatus.Yes or VoteStatus.Committed }))
        {
            Tell(request, isApplied: true, votes);
            Resolve(tell(PartVerdict.Commit));
        }
        else if (Array.Find(votes, static vote => vote?.Status == VoteStatus.No) is { } no)
        {
            Resolve(tell(PartVerdict.Abort));
            if (no.Result.Status == WriteStatus.Throttled)
            {
                Count("busy");
                if (tries < 3)
                {
                    Attempt(request, tries + 1);
                }
            }
            else if (no.Result.Status == WriteStatus.Applied)
            {
                Count("done before");
                Tell(request, isApplied: true, null);
            }
            else if (no.Result.Status != WriteStatus.RequestExpired)
            {
                Tell(request, isApplied: false, null);
            }
        }
    }

    private void Resolve(IEnumerable<(int Bucket, PartId Id, PartVerdict Verdict)> verdicts)
    {
        foreach (var (bucket, id, verdict) in verdicts)
        {
            Send(() => _buckets[bucket].Apply(new ResolveCommand(Make.At(_now), id, verdict)).Vote!, static _ => { });
        }
    }

    /// <summary>What the leaders of prepared parts do when the time of their senders is over.</summary>
    private void SettleLate()
    {
        for (var i = 0; i < _buckets.Length; i++)
        {
            foreach (var prepared in _buckets[i].PreparedParts.Where(prepared => prepared.SettleAt <= Make.At(_now)).ToArray())
            {
                Count("settled");
                var id = prepared.Part.Id;
                var all = prepared.Part.Others.Select(other => (Bucket: (int)other.Bucket.Number, Id: id with { Made = other.Made })).Append(
                    (Bucket: i, Id: id)).ToArray();
                var answers = new Vote?[all.Length];
                for (var at = 0; at < all.Length; at++)
                {
                    var place = at;
                    Send(() => _buckets[all[place].Bucket].Apply(new ResolveCommand(Make.At(_now), all[place].Id, PartVerdict.Settle)).Vote!, vote =>
                    {
                        answers[place] = vote;
                        if (Array.Exists(answers, static answer => answer?.Status == VoteStatus.No)
                            || Array.TrueForAll(answers, static answer => answer?.Status is VoteStatus.Yes or VoteStatus.Committed))
                        {
                            var verdict = Array.Exists(answers, static answer => answer?.Status == VoteStatus.No) ? PartVerdict.Abort : PartVerdict.Commit;
                            Resolve(all.Select(part => (part.Bucket, part.Id, verdict)));
                        }
                    });
                }
            }
        }
    }

    private void AskForOutcome(Request request)
    {
        var bucket = _random.Pick(_buckets);
        var result = bucket.Apply(new SettleOutcomeCommand(Make.At(_now), request.Identity.Id, Make.At(request.Sent)));
        if (!result.IsBlocked && result.Outcome!.Status == OutcomeStatus.NeverApplied)
        {
            Count("never applied");
            Tell(request, isApplied: false, null);
        }
        else if (result.IsBlocked)
        {
            Count("outcome waits");
        }
    }

    private void Tell(Request request, bool isApplied, Vote?[]? votes)
    {
        Assert.True(request.Told is null || request.Told == isApplied, $"request {request.Number} was told {request.Told}, and then {isApplied}");
        if (request.Told is null)
        {
            request.Told = isApplied;
            _told += isApplied && request.Kind == 2 ? 1 : 0;
            Count(isApplied ? $"applied {request.Kind}" : $"refused {request.Kind}");
        }

        if (isApplied && request.Kind == 0 && votes is not null)
        {
            // One instant: the sum, and what all buckets count together; and not before the request.
            var records = votes.SelectMany(static vote => vote!.Result.Steps).Select(static step => step.Records).ToArray();
            if (records.Length == _buckets.Length * (Accounts + 1))
            {
                Assert.Equal(
                    _buckets.Length * Accounts * Balance, records.Where((_, i) => i % (Accounts + 1) < Accounts).Sum(static found => Number(found[0])));
                var counts = records.Where((_, i) => i % (Accounts + 1) == Accounts).Select(static found => found.IsEmpty ? 0 : Number(found[0])).Distinct();
                Assert.True(Assert.Single(counts) >= request.ToldBefore, "a read missed what was told before it began");
            }
        }
    }

    private void Check(Request request)
    {
        var counts = _buckets.Select(bucket => Number(bucket, $"once-{request.Number}")).ToArray();
        if (request.Kind != 0)
        {
            Assert.True(
                counts.All(count => count == counts[0]) && counts[0] is 0 or 1, $"request {request.Number} was performed {string.Join(", ", counts)} times");
            Assert.True(
                request.Told is null || request.Told == (counts[0] == 1), $"request {request.Number} was told {request.Told} and performed {counts[0]} times");
        }
    }

    /// <summary>Sends a command; the message, and its answer, come late, twice or never.</summary>
    private void Send(Func<Vote> apply, Action<Vote> answer)
    {
        void Arrive()
        {
            var vote = apply();
            if (!_random.Chance(15))
            {
                _messages.Add(() => answer(vote));
            }
        }

        if (!_random.Chance(8))
        {
            _messages.Add(Arrive);
        }

        if (_random.Chance(10))
        {
            _messages.Add(Arrive);
        }
    }

    private void Deliver()
    {
        if (_messages.Count > 0)
        {
            // Mostly the older ones, so that things come to an end.
            var at = _random.Chance(60) ? _random.Below(Math.Min(4, _messages.Count)) : _random.Below(_messages.Count);
            var message = _messages[at];
            _messages.RemoveAt(at);
            message();
        }
    }

    private void Count(string what) => Reached[what] = Reached.GetValueOrDefault(what) + 1;

    private static int Number(StoreRecord record) => int.Parse(record.Value.Span, CultureInfo.InvariantCulture);

    private static int Number(BucketState bucket, string key) => bucket.Records.TryGet(Make.Key(key), out var record) ? Number(record.ToRecord()) : 0;

    private sealed class Request(int number, int kind, int toldBefore, RequestIdentity identity)
    {
        public int Number => number;

        public int Kind => kind;

        public int ToldBefore => toldBefore;

        public RequestIdentity Identity => identity;

        public long Sent { get; init; }

        public List<Transaction> Parts { get; } = [];

        public bool? Told { get; set; }
    }
}
