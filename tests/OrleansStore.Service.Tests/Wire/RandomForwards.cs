using System.Collections.Immutable;
using System.Diagnostics;
using System.Security.Claims;
using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Wire;

/// <summary>Random forwarded requests and replies of every shape that the types allow.</summary>
internal static class RandomForwards
{
    public static readonly MonotonicTime Now = new(987_654_321_000_000);

    public static ForwardedRequest Request(WireRandom random)
    {
        var deadline = Now + TimeSpan.FromMilliseconds(random.Number(max: 600_000));
        BucketRequest request = random.Below(7) switch
        {
            0 => new WriteRequest(Identity(random, allowNone: true), Transaction(random), deadline, random.Chance(50)),
            1 => new OutcomeRequest(Identity(random, allowNone: false).Id, random.Chance(50) ? Time(random, 0) : null, deadline),
            2 => AfterWhatWasSeen(new ReadRequest(Key(random), Consistency(random), deadline), random),
            3 => new HistoryRequest(random.Chance(50) ? Range(random) : null, new Revision(random.Number()), random.Chance(50), deadline),
            4 => new PartRequest(Part(random), random.Chance(50), deadline),
            5 => new QueryRequest(new Transaction([Guard.Exists(Key(random))], [Operation.Get(Key(random))]),
                random.Chance(50) ? new Revision(random.Number()) : null, deadline),
            _ => AfterWhatWasSeen(new PageRequest(Scan(random), deadline), random),
        };
        request = request is ReadRequest read ? read with { IgnoresOtherKeys = random.Chance(50) } : request;
        request = random.Chance(30) ? request with { Splits = (byte)random.Below(17), Nearby = new((ushort)random.Below(ushort.MaxValue)) } : request;
        return new ForwardedRequest(RandomMessages.Bucket(random), RandomMessages.Epoch(random), random.Number(), request, Principal(random))
        {
            Trace = random.Chance(50) ? Trace(random) : null,
            Destination = new DatacenterId(random.Chance(30) ? (ushort)(1 + random.Below(ushort.MaxValue)) : (ushort)0),
        };
    }

    public static ForwardedReply Reply(WireRandom random)
    {
        var leader = random.Chance(30) ? RandomMessages.Replica(random) : ReplicaId.None;
        var result = random.Below(10) switch
        {
            0 => new CallResult(CallStatus.NotSent),
            1 => new CallResult(CallStatus.Lost),
            2 => new CallResult(CallStatus.Answered, new BucketReply(0, Outcome: Outcome(random), Leader: leader)),
            3 => new CallResult(CallStatus.Answered, new BucketReply(0, Read: Read(random), Leader: leader)),
            4 => new CallResult(CallStatus.Answered, new BucketReply(0, Page: Page(random), Leader: leader)),
            5 => new CallResult(CallStatus.Answered, new BucketReply(0, Leader: leader) { History = History(random) }),
            6 => new CallResult(CallStatus.Answered,
                new BucketReply(0, Leader: leader) { Vote = new Vote((VoteStatus)(1 + random.Below(4)), Write(random), Time(random, 0)) }),
            7 => new CallResult(CallStatus.Answered, new BucketReply(0, Leader: leader) { Query = Write(random) }),
            _ => new CallResult(CallStatus.Answered,
                new BucketReply(0, Write: Write(random) with { ExpiresAt = random.Chance(30) ? Time(random, 1) : null }, Leader: leader)),
        };
        result = result with { Reply = result.Reply with { Applied = new LogIndex(result.Reply.IsAnswer && random.Chance(50) ? random.Number(min: 1) : 0) } };
        return new ForwardedReply(RandomMessages.Bucket(random), RandomMessages.Epoch(random), random.Number(), result);
    }

    private static BucketRequest AfterWhatWasSeen(BucketRequest request, WireRandom random) =>
        request is ReadRequest { Consistency: ReadConsistency.Eventual } or PageRequest { Scan.Consistency: ReadConsistency.Eventual } && random.Chance(50)
            ? request with { After = new LogIndex(random.Number(min: 1)) }
            : request;

    private static BucketCommand Part(WireRandom random)
    {
        var id = new PartId(Time(random, 0), new UInt128(random.Number(), random.Number()));
        if (random.Chance(50))
        {
            return new ResolveCommand(Time(random, 0), id, (PartVerdict)(1 + random.Below(4)), [.. Enumerable.Range(0, random.Below(3)).Select(_ => id)]);
        }

        var part = Transaction(random);
        return new PrepareCommand(Time(random, 0), new TransactionPart(
            id,
            [new Participant(new BucketId(7), Time(random, 0)), new Participant(new BucketId(9), Time(random, 0))],
            TimeSpan.FromMilliseconds(random.Below(1000)),
            Identity(random, allowNone: false),
            TransactionPart.CanBePart(part) ? part : OrleansStore.Transaction.Of(Operation.Get(new StoreKey(NamespaceId.Default, random.Bytes(1, 20))))));
    }

    public static Transaction Transaction(WireRandom random)
    {
        var guards = ImmutableArray.CreateBuilder<Guard>();
        for (var count = random.Below(4); count > 0; count--)
        {
            var revisions = new Revision[1 + random.Below(4)];
            foreach (ref var revision in revisions.AsSpan())
            {
                revision = new Revision(random.Number());
            }

            guards.Add(random.Below(5) switch
            {
                0 => Guard.Exists(Key(random)),
                1 => Guard.NotExists(Key(random)),
                2 => Guard.RevisionIn(Key(random), revisions),
                3 => Guard.RevisionNotIn(Key(random), revisions),
                _ => Guard.ValueEquals(Key(random), random.Bytes(0, 100)),
            });
        }

        var operations = ImmutableArray.CreateBuilder<Operation>();
        for (var count = random.Below(4) + (guards.Count == 0 ? 1 : 0); count > 0; count--)
        {
            // The position makes the keys of the operations distinct.
            var key = new StoreKey(new NamespaceId((uint)random.Number(max: uint.MaxValue)), (byte[])[(byte)count, .. random.Bytes(0, 100)]);
            operations.Add(random.Chance(30) ? Operation.Delete(key) : Operation.Put(
                key, random.Bytes(0, 2000), random.Ascii(0, 20), Expiry(random), Owner(random), (uint)random.Number(max: uint.MaxValue)));
        }

        if (random.Chance(70))
        {
            return new Transaction(guards.ToImmutable(), operations.ToImmutable());
        }

        guards.Add(Guard.Compare(Key(random), CompareField.Version, CompareOperator.Greater, random.Number(min: 1)));
        return new Transaction(guards.ToImmutable(), [Operation.Get(Key(random))], otherwise: random.Chance(50) ? operations.ToImmutable() : default);
    }

    public static StoreRecord Record(WireRandom random, StoreKey key, bool withValue)
    {
        var value = random.Bytes(withValue ? 0 : 1, 2000);
        var create = random.Number(min: 1);
        return new StoreRecord
        {
            Key = key,
            Value = withValue ? value : default,
            ValueBytes = value.Length,
            ContentType = random.Ascii(0, random.Chance(5) ? StoreLimits.MaxContentTypeBytes : 20),
            CreateRevision = new Revision(create),
            ModifyRevision = new Revision(random.Number(min: create)),
            Version = random.Number(min: 1),
            ExpiresAt = random.Chance(30) ? Time(random, 1) : null,
            Owner = Owner(random),
            Flags = (uint)random.Number(max: uint.MaxValue),
            UpperFlags = random.Chance(20) ? (uint)random.Number(max: uint.MaxValue) : 0,
            LockIndex = random.Chance(20) ? random.Number() : 0,
        };
    }

    public static StoreKey Key(WireRandom random) =>
        new(new NamespaceId((uint)random.Number(max: uint.MaxValue)), random.Bytes(1, random.Chance(5) ? StoreLimits.MaxKeyBytes : 20));

    private static WriteResult Write(WireRandom random, params ReadOnlySpan<WriteStatus> statuses)
    {
        var status = statuses.IsEmpty ? random.Pick(Enum.GetValues<WriteStatus>()) : random.Pick(statuses);
        if (status is WriteStatus.Applied or WriteStatus.PreconditionFailed && random.Chance(30))
        {
            return new WriteResult(status, new Revision(random.Number()))
            {
                FailedGuard = status == WriteStatus.Applied ? null : 0,
                Ordered = new OrderedResult(OrderedSteps(random, depth: 0))
                {
                    HasChanged = random.Chance(50),
                    LacksRecords = random.Chance(50),
                    CompactionMark = new Revision(random.Number()),
                },
            };
        }

        var outcomes = new OperationOutcome[status is WriteStatus.Applied or WriteStatus.NotFound ? random.Pick(0, 1, 5, StoreLimits.MaxOperations) : 0];
        foreach (ref var outcome in outcomes.AsSpan())
        {
            outcome = (OperationOutcome)(1 + random.Below((int)OperationOutcome.RangeDeleted));
        }

        var hasSteps = outcomes.Any(StepResult.IsGivenWith);

        return new WriteResult(status, new Revision(random.Number()))
        {
            FailedGuard = status == WriteStatus.PreconditionFailed ? random.Below(StoreLimits.MaxGuards) : null,
            FailedStep = status is WriteStatus.OutOfRange or WriteStatus.NotANumber ? random.Below(StoreLimits.MaxOperations) : null,
            Succeeded = status != WriteStatus.Applied || random.Chance(70),
            Operations = [.. outcomes],
            Steps = hasSteps ? [.. outcomes.Select(outcome => Step(random, outcome))] : [],
            DurableCopies = (int)random.Number(max: ushort.MaxValue),
            RetryAfter = Advice(random),
            Memory = status == WriteStatus.MemoryFull ? new MemoryUsage((long)random.Number(max: long.MaxValue), (long)random.Number(max: long.MaxValue))
                : null,
        };
    }

    private static ImmutableArray<OrderedStepResult> OrderedSteps(WireRandom random, int depth) =>
        [.. Enumerable.Range(0, random.Below(4 - depth)).Select(_ => new OrderedStepResult(random.Pick(Enum.GetValues<StepOutcome>()))
        {
            Count = (long)random.Number(max: int.MaxValue),
            HasMore = random.Chance(50),
            SeesChanges = random.Chance(50),
            Records = [.. Enumerable.Range(0, random.Below(3)).Select(_ => Record(random, Key(random), random.Chance(50)))],
            Steps = OrderedSteps(random, depth + 1),
        })];

    private static StepResult Step(WireRandom random, OperationOutcome outcome) => outcome switch
    {
        OperationOutcome.Incremented => new StepResult { Number = (long)random.Number(max: ulong.MaxValue) },
        OperationOutcome.RangeDeleted => new StepResult { Number = random.Below(StoreLimits.MaxRangeDeletions), HasMore = random.Chance(50) },
        OperationOutcome.Read when random.Chance(50) =>
            new StepResult { Records = [Record(random, Key(random), withValue: true)], HasMore = random.Chance(50) },
        OperationOutcome.Read => new StepResult { Number = random.Chance(50) ? random.Below(100) : null, IsCompacted = random.Chance(50) },
        _ => default,
    };

    private static OutcomeResult Outcome(WireRandom random)
    {
        var status = (OutcomeStatus)(1 + random.Below((int)OutcomeStatus.Unknown));
        return new OutcomeResult(status, status switch
        {
            OutcomeStatus.Applied => Write(random, WriteStatus.Applied),
            OutcomeStatus.Rejected => Write(
                random, WriteStatus.PreconditionFailed, WriteStatus.NotFound, WriteStatus.OutOfRange, WriteStatus.NotANumber, WriteStatus.LeaseEnded,
                WriteStatus.RangeTooLarge),
            _ => null,
        });
    }

    private static ReadResult Read(WireRandom random)
    {
        var status = (ReadStatus)(1 + random.Below((int)ReadStatus.Throttled));
        var record = status == ReadStatus.Found ? Record(random, Key(random), random.Chance(80)) : null;
        return new ReadResult(status, record, new Revision(random.Number()), new LogIndex(random.Number())) { RetryAfter = Advice(random) };
    }

    private static ScanPage Page(WireRandom random)
    {
        var status = random.Chance(70) ? ReadStatus.Found : (ReadStatus)(2 + random.Below(6));
        var records = ImmutableArray.CreateBuilder<StoreRecord>();
        ReadOnlyMemory<byte>? next = null;
        var isDescending = random.Chance(30);
        if (status == ReadStatus.Found)
        {
            var space = new NamespaceId((uint)random.Number(max: uint.MaxValue));
            for (var i = random.Below(6); i > 0; i--)
            {
                records.Add(Record(random, new StoreKey(space, (byte[])[NextByte(), .. random.Bytes(0, 30)]), random.Chance(50)));
            }

            var rest = StoreLimits.MaxKeyBytes - (isDescending ? 1 : 0);
            next = random.Chance(50) ? (byte[])[NextByte(), .. random.Bytes(0, rest)] : default(ReadOnlyMemory<byte>?);
        }

        return new ScanPage(status, records.ToImmutable(), next, new Revision(random.Number()), new LogIndex(random.Number()))
        {
            RetryAfter = Advice(random),
            Oldest = status == ReadStatus.Compacted ? (new Revision(random.Number()), Time(random, 0)) : default,
            Totals = random.Chance(50)
                ? new PageTotals((long)random.Number(0, int.MaxValue), new(random.Number()), new(random.Number(max: long.MaxValue)), new(random.Number()))
                : null,
            IsDescending = isDescending,
        };

        byte NextByte() => (byte)(isDescending ? 9 - records.Count : records.Count);
    }

    private static KeyRange Range(WireRandom random) => new(
        new NamespaceId((uint)random.Number(max: uint.MaxValue)), random.Bytes(0, StoreLimits.MaxKeyBytes + 1), random.Bytes(0, StoreLimits.MaxKeyBytes + 1));

    private static HistoryAnswer History(WireRandom random)
    {
        var status = random.Chance(70) ? HistoryAnswerStatus.Read : random.Pick(HistoryAnswerStatus.Compacted, HistoryAnswerStatus.Unavailable);
        var revisions = ImmutableArray.CreateBuilder<RevisionChanges>();
        var revision = new Revision(random.Number(2, uint.MaxValue));
        for (var i = status == HistoryAnswerStatus.Read ? random.Below(5) : 0; i > 0; i--)
        {
            revision = new Revision(revision.Value + random.Number(1, 1000));
            var changes = ImmutableArray.CreateBuilder<RecordChange>();
            for (var j = 1 + random.Below(3); j > 0; j--)
            {
                var (kind, key) = ((RecordChangeKind)(1 + random.Below(3)), Key(random));
                var record = kind == RecordChangeKind.Put ? Record(random, key, withValue: true) with
                    { CreateRevision = new Revision(1), ModifyRevision = revision } : null;
                var previous = random.Chance(50) ? Record(random, key, withValue: true) with
                    { CreateRevision = new Revision(1), ModifyRevision = new Revision(revision.Value - 1) } : null;
                changes.Add(new RecordChange(kind, key, revision, record) { Previous = previous, LacksPrevious = previous is null && random.Chance(20) });
            }

            revisions.Add(new RevisionChanges(revision, Time(random, 0), changes.ToImmutable()));
        }

        return new HistoryAnswer(status, revisions.ToImmutable(), revision, new Revision(random.Number()), new LogIndex(random.Number()));
    }

    private static ScanRequest Scan(WireRandom random) => Scan(random, isDescending: random.Chance(30));

    private static ScanRequest Scan(WireRandom random, bool isDescending) => new(
        isDescending ? NamespaceId.Default : new NamespaceId((uint)random.Number(max: uint.MaxValue)),
        random.Bytes(0, StoreLimits.MaxKeyBytes),
        random.Bytes(0, StoreLimits.MaxKeyBytes + 1),
        random.Bytes(0, StoreLimits.MaxKeyBytes + 1),
        (int)random.Number(1, ScanRequest.MaxLimit),
        (int)random.Number(1, WireLimits.MaxPageBytes),
        random.Chance(50),
        Consistency(random))
    {
        IsDescending = isDescending,
        IncludeTotals = random.Chance(50),
        Moment = random.Below(5) switch
        {
            0 => ReadMoment.At(new Revision(random.Number(min: 1))),
            1 => ReadMoment.At(Time(random, 0)),
            2 => ReadMoment.DeletedSince(Time(random, 0)),
            _ => default,
        },
    };

    private static RequestIdentity Identity(WireRandom random, bool allowNone)
    {
        var form = random.Below(allowNone ? 3 : 2);
        if (form == 0)
        {
            return new RequestIdentity(RequestId.ForKey(random.Ascii(1, RequestId.MaxKeyLength)));
        }

        if (form == 2)
        {
            return default;
        }

        var sequence = random.Number(min: 1);
        var session = SessionId.Create(Time(random, 1), (ushort)random.Number(max: ushort.MaxValue), random.Number());
        return new RequestIdentity(RequestId.ForSession(session, sequence), random.Number(max: sequence - 1));
    }

    private static ClaimsPrincipal Principal(WireRandom random)
    {
        var name = random.Pick(null, "CN=dc1", "Zoë ✓ 😀", random.Ascii(1, 40), new string('é', WireLimits.MaxPrincipalNameBytes / 2));
        var type = random.Pick(null, "Certificate", random.Ascii(1, WireLimits.MaxAuthenticationTypeBytes));
        return new ClaimsPrincipal(new ClaimsIdentity(name is null ? [] : [new Claim(ClaimTypes.Name, name)], type));
    }

    private static ActivityContext Trace(WireRandom random)
    {
        byte[] trace = [1, .. random.Bytes(15)];
        byte[] span = [.. random.Bytes(7), 1];
        var flags = (ActivityTraceFlags)random.Below(256);
        return new ActivityContext(ActivityTraceId.CreateFromBytes(trace), ActivitySpanId.CreateFromBytes(span), flags, traceState: null, isRemote: true);
    }

    private static WallTime Time(WireRandom random, ulong min) => new((long)random.Number(min, WallTime.MaxUnixMilliseconds));

    private static ReadConsistency Consistency(WireRandom random) => random.Pick(ReadConsistency.Linearizable, ReadConsistency.Eventual);

    private static TimeSpan? Advice(WireRandom random) => random.Chance(50) ? TimeSpan.FromMilliseconds(random.Number(max: 3_600_000)) : null;

    private static Expiry Expiry(WireRandom random) => random.Below(3) switch
    {
        0 => OrleansStore.Expiry.Never,
        1 => OrleansStore.Expiry.After(TimeSpan.FromMilliseconds(random.Number(1, 1_000_000_000))),
        _ => OrleansStore.Expiry.At(Time(random, 1)),
    };

    private static RecordOwner? Owner(WireRandom random) => random.Chance(70)
        ? null
        : new RecordOwner(random.Pick(RecordOwnerKind.Lease, RecordOwnerKind.Intent), new UInt128(random.Number(), random.Number()));
}
