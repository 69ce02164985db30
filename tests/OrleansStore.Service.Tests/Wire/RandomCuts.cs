using System.Collections.Immutable;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Records;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Wire;

/// <summary>Random payloads of a backup's cut.</summary>
internal static class RandomCuts
{
    public static CutMessage Message(WireRandom random) => new(random.Number(), (CutStep)(1 + random.Below(3)), Time(random))
    {
        Hold = TimeSpan.FromMilliseconds(random.Number(max: 5000)),
        CorrelationId = random.Chance(50) ? random.Number() : null,
    };

    public static ForwardedRequest Request(WireRandom random) => RandomForwards.Request(random) with
    {
        Request = new CutRequest(random.Number(), new LogIndex(random.Number()), (CutQuery)(1 + random.Below(5)), RandomForwards.Now)
        {
            Skip = random.Below(int.MaxValue),
            Parts = ListOf(random, Part),
            AfterKey = random.Chance(50) ? RandomForwards.Key(random) : null,
        },
    };

    public static ForwardedReply Reply(WireRandom random)
    {
        var answer = new CutAnswer((CutStatus)(1 + random.Below(3)))
        {
            Revision = new Revision(random.Number()),
            HasMore = random.Chance(50),
            Prepared = ListOf(random, _ => (Part(random), ListOf(random, _ => new Participant(RandomMessages.Bucket(random), Time(random))))),
            Votes = ListOf(random, _ => random.Chance(50)),
            Records = ListOf(random, _ =>
                PackedRecord.Pack(Operation.Put(RandomForwards.Key(random), random.Bytes(0, 300)), new Revision(1), new Revision(2), version: 3, null)),
            Log = random.Chance(50)
                ? new WholeLog(new Term(random.Number()), new LogIndex(random.Number()), random.Below(int.MaxValue), Time(random), random.Below(int.MaxValue))
                : null,
        };
        return RandomForwards.Reply(random) with { Result = new CallResult(CallStatus.Answered, new BucketReply(0) { Cut = answer }) };
    }

    private static PartId Part(WireRandom random) => new(Time(random), new UInt128(random.Number(), random.Number()));

    private static WallTime Time(WireRandom random) => new((long)random.Number(max: WallTime.MaxUnixMilliseconds));

    private static ImmutableArray<T> ListOf<T>(WireRandom random, Func<WireRandom, T> next) =>
        [.. Enumerable.Range(0, random.Below(4)).Select(_ => next(random))];
}
