using System.Diagnostics;
using System.Security.Claims;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Service.Engine;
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
        var read = new ReadRequest(StoreKey.FromText("a"), ReadConsistency.Eventual, lone.Silo.Now + TimeSpan.FromSeconds(1));
        var request = new ForwardedRequest(LoneSilo.Bucket, new Epoch(1), 7, read, new ClaimsPrincipal())
        {
            Trace = flags is { } given ? new ActivityContext(GoldenPayloads.Trace.TraceId, GoldenPayloads.Trace.SpanId, given) : null,
        };

        lone.Receive(Payloads.Encode(request, lone.Silo.Now));

        await lone.UntilAsync(() => lone.Sent.Exists(IsReply));
        var timings = ForwardedReplyCodec.Decode(lone.Sent.Single(IsReply)).Result.Timings;
        Assert.Equal(hasTimings ? "queue execute" : null, timings is null ? null : string.Join(' ', timings.Steps.Select(step => step.Name)));

        static bool IsReply(byte[] payload) => PayloadHeader.Read(payload).Kind == WireKind.Reply;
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
}
