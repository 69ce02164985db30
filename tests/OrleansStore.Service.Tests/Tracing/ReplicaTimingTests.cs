using System.Diagnostics;
using System.Security.Claims;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
using OrleansStore.Service.Peers;
using OrleansStore.Service.Replicas.Effects;
using OrleansStore.Service.Tests.Replicas;
using OrleansStore.Service.Tests.Routing;
using OrleansStore.Service.Tests.Wire;
using OrleansStore.Service.Tracing;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Tracing;

/// <summary>The timings that a replica returns for an explained request.</summary>
[Trait("Category", "Unit")]
public sealed class ReplicaTimingTests
{
    private readonly VirtualTime _time = new();

    // A router of release 0.2 sends the flags of its application's activity, and cannot read timings.
    [Theory]
    [InlineData(null, false)]
    [InlineData(ActivityTraceFlags.Recorded, false)]
    [InlineData(ReplicaTrace.ReturnsTimings, true)]
    public void Reply_HasTimings_OnlyIfTheRouterAskedForThem(ActivityTraceFlags? flags, bool hasTimings) => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        await lone.FollowAsync();

        lone.Receive(Payloads.Encode(Read(lone, flags), lone.Silo.Now));

        await lone.UntilAsync(() => lone.Sent.Exists(IsReply));
        var timings = ForwardedReplyCodec.Decode(lone.Sent.Single(IsReply)).Result.Timings;
        Assert.Equal(hasTimings ? "queue execute" : null, timings is null ? null : string.Join(' ', timings.Steps.Select(step => step.Name)));
    });

    [Fact]
    public void Actor_ReturnsTheTimings_ToAnotherSilo() => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        await lone.FollowAsync();

        var reply = await lone.Silo.ExecuteAsync(LoneSilo.Bucket, Payloads.Encode(Read(lone, ReplicaTrace.ReturnsTimings), lone.Silo.Now), default);

        Assert.Equal(2, ForwardedReplyCodec.Decode(reply).Result.Timings?.Steps.Length);
    });

    [Fact]
    public void Relay_PassesTheContextOn_AndTheTimingsBack() => _time.Run(async () =>
    {
        var lone = await LoneSilo.StartAsync(_time);
        var request = Read(lone, ReplicaTrace.ReturnsTimings | ActivityTraceFlags.Recorded) with { Destination = new DatacenterId(3) };

        lone.Receive(Payloads.Encode(request, lone.Silo.Now));
        await lone.UntilAsync(() => lone.Sent.Exists(IsRequest));
        var relayed = ForwardedRequestCodec.Decode(lone.Sent.Single(IsRequest), lone.Silo.Now);
        var answer = new CallResult(CallStatus.Answered, Refusals.NotLeader(request.Request)) { Timings = new(TimeSpan.FromMilliseconds(3), []) };
        lone.Silo.OnPayload(request.Destination, LinkClass.Control, Payloads.Encode(new ForwardedReply(request.Bucket, new(1), relayed.CorrelationId, answer)));
        await lone.UntilAsync(() => lone.Sent.Exists(IsReply));

        Assert.Equal(request.Trace, relayed.Trace);
        Assert.Equal(answer.Timings.Total, ForwardedReplyCodec.Decode(lone.Sent.Single(IsReply)).Result.Timings?.Total);

        static bool IsRequest(byte[] payload) => PayloadHeader.Read(payload).Kind == WireKind.Request;
    });

    [Theory]
    [InlineData(9, "queue 0+1, propose 1+2, commit 3+5, sync 3+1, replicate 3+4, apply 8+2")]
    [InlineData(8, "queue 0+1, propose 1+2, commit 3+7, sync 3+1, replicate 3+4")]
    public void Write_IsDividedIntoSteps_AndAppliedOnlyIfItsEntryWas(ulong applied, string expected)
    {
        var caller = new ActivityContext(GoldenPayloads.Trace.TraceId, GoldenPayloads.Trace.SpanId, ReplicaTrace.ReturnsTimings);
        var trace = ReplicaTrace.Start(caller, LoneSilo.Bucket, At(0))!;
        trace.OnSubmitted(At(1));
        trace.OnDurable(ReplicaStepKind.Replicate, LoneSilo.There, At(2));
        trace.OnProposed(new LogIndex(9), writeToken: 1, At(3));
        trace.OnDurable(ReplicaStepKind.Sync, LoneSilo.Here, At(4));
        trace.OnDurable(ReplicaStepKind.Replicate, LoneSilo.There, At(7));
        trace.OnDurable(ReplicaStepKind.Replicate, LoneSilo.There, At(8));
        trace.OnFlush(At(8));

        var steps = trace.Finish(new LogIndex(applied), At(10)).Steps;

        Assert.Equal(expected, string.Join(", ", steps.Select(step => $"{step.Name} {step.Start.TotalSeconds}+{step.Duration.TotalSeconds}")));

        static MonotonicTime At(int seconds) => new(TimeSpan.FromSeconds(100 + seconds).Ticks);
    }

    [Fact]
    public void Timings_SurviveTheWire_AndDamageIsNoticed()
    {
        var random = new Random(30);
        for (var round = 0; round < 200; round++)
        {
            var steps = Enumerable.Range(0, random.Next(ReplicaTimings.MaxSteps + 1))
                .Select(_ => new ReplicaStep((ReplicaStepKind)random.Next(1, 8), Time(), Time(), new DatacenterId((ushort)random.Next(65_536))));
            var timings = new ReplicaTimings(Time(), [.. steps]);
            var answer = new BucketReply(0, Outcome: new OutcomeResult(OutcomeStatus.Unknown));
            var bytes = Payloads.Encode(new ForwardedReply(LoneSilo.Bucket, new Epoch(1), 7, new(CallStatus.Answered, answer) { Timings = timings }));

            var decoded = ForwardedReplyCodec.Decode(bytes).Result.Timings!;
            Assert.Equal(timings.Total, decoded.Total);
            Assert.Equal<ReplicaStep>(timings.Steps, decoded.Steps);

            // Bytes that a decoder accepts are the only encoding of their content.
            bytes[random.Next(PayloadHeader.SizeBytes, bytes.Length)] = (byte)random.Next(256);
            var failure = Record.Exception(() => Assert.Equal(bytes, Payloads.Recode(bytes)));
            Assert.True(failure is null or CorruptionException or UnknownPayloadException, failure?.ToString());
        }

        TimeSpan Time() => TimeSpan.FromMicroseconds(random.Next() >> random.Next(31));
    }

    private static bool IsReply(byte[] payload) => PayloadHeader.Read(payload).Kind == WireKind.Reply;

    private static ForwardedRequest Read(LoneSilo lone, ActivityTraceFlags? flags)
    {
        var read = new ReadRequest(StoreKey.FromText("a"), ReadConsistency.Eventual, lone.Silo.Now + TimeSpan.FromSeconds(1));
        return new ForwardedRequest(LoneSilo.Bucket, new Epoch(1), 7, read, new ClaimsPrincipal())
        {
            Trace = flags is { } given ? new ActivityContext(GoldenPayloads.Trace.TraceId, GoldenPayloads.Trace.SpanId, given, isRemote: true) : null,
        };
    }
}
