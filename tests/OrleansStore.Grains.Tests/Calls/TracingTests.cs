using System.Collections.Concurrent;
using System.Diagnostics;
using OrleansStore.Client;
using OrleansStore.Grains.Tests.Harness;

namespace OrleansStore.Grains.Tests.Calls;

[Collection(SharedClustersCollection.Name), Trait("Category", "Integration")]
public sealed class TracingTests(SharedClusters shared)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task GrainCall_ContinuesTheTraceOfTheCaller(bool isInSilo)
    {
        var (traceId, spans) = (ActivityTraceId.CreateRandom(), new ConcurrentDictionary<ActivitySpanId, Activity>());
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is "OrleansStore" or "OrleansStore.Client",
            Sample = (ref options) => options.Parent.TraceId == traceId ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = span => spans[span.SpanId] = span,
        };
        ActivitySource.AddActivityListener(listener);
        var store = isInSilo ? shared.Clusters.InSilo(0) : shared.Clusters.Client(0);

        // A put that meets an election or a timeout is answered from the memory of its first attempt, and has no commit of its own.
        await Until.TrueAsync("the trace of a put reaches from the client to the commit", async () =>
        {
            using var application = new Activity("application").SetParentId(traceId, ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded).Start();
            await store.PutAsync("traced", "1").ThrowIfNotApplied();
            return spans.Values.Select(PathOf).Any(static path => path
                is "orleansstore grain call/grain call/pipeline/call/replica/commit/replicate"
                or "orleansstore grain call/grain call/pipeline/forward/replica/commit/replicate");
        });

        string PathOf(Activity span) => spans.TryGetValue(span.ParentSpanId, out var parent) ? $"{PathOf(parent)}/{span.DisplayName}" : span.DisplayName;
    }
}
