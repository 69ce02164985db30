using System.Collections.Concurrent;
using System.Diagnostics;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Tests.Routing;
using OrleansStore.Service.Tracing;

namespace OrleansStore.Service.Tests.Tracing;

/// <summary>The spans of the pipeline and the router. A listener affects the whole process, so all tests that need one are in this class.</summary>
[Trait("Category", "Unit")]
public sealed class RouterTracingTests : IDisposable
{
    private readonly RouterFixture _store = new();
    private readonly ConcurrentQueue<Activity> _ended = new();

    [Fact]
    public void Pipeline_AllocatesNothing_WhileTracingIsOff()
    {
        using var application = new Activity("application") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        var (request, context) = (new EmptyRequest(), RouterFixture.For(5));
        Assert.Equal(0, Enumerable.Range(0, 3).Min(_ => Measure()));

        using var listener = Listen();
        Assert.NotEqual(0, Measure());

        long Measure()
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var isTraced = IsTraced(_store.Router.ExecuteAsync(request, context, default));
            var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.Equal(StoreActivities.IsOn, isTraced);
            return allocated;
        }

        static bool IsTraced(ValueTask<bool> result) => result.IsCompleted && result.Result;
    }

    [Fact]
    public void EachAttempt_IsASpan_BelowTheActivityOfTheApplication()
    {
        using var listener = Listen();
        using var application = new Activity("application") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        var seenByReplicas = new List<Activity?>();
        _store.Client.Script(copy => Answer(copy.Answer("NotLeader", leader: 2)), _ => Answer(SentCopy.Lost), copy => Answer(copy.Answer("Applied")));

        Assert.Equal(WriteStatus.Applied, _store.WriteStatusOf(_store.KeyWith(1, 2)));

        var spans = _ended.Where(span => span.TraceId == application.TraceId).ToList();
        Assert.Equal(
            ["call NotLeader Unset", "forward Lost Error", "pipeline Applied Unset"],
            spans.Where((_, i) => i != 2).Select(span => $"{span.DisplayName} {span.GetTagItem(StoreActivities.StatusTag)} {span.Status}"));
        Assert.All(spans[..^1], attempt => Assert.Equal(spans[^1].SpanId, attempt.ParentSpanId));
        Assert.Equal(application.SpanId, spans[^1].ParentSpanId);

        // No span of the store is current, so none can flow into a background task.
        Assert.Equal([application, application, application], seenByReplicas);

        T Answer<T>(T result)
        {
            seenByReplicas.Add(Activity.Current);
            return result;
        }
    }

    [Fact]
    public void Request_HasALimitedNumberOfSpans()
    {
        using var listener = Listen();
        using var store = new RouterFixture(buckets: 1024);
        using var application = new Activity("application") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        store.Client.Script(_ => SentCopy.NotSent);

        store.Scan(new ScanRequest(NamespaceId.Default), seconds: 2);

        Assert.True(store.Copies.Count > TraceSpan.MaxSpans);
        Assert.Equal(TraceSpan.MaxSpans, _ended.Count(span => span.TraceId == application.TraceId));
    }

    [Theory]
    [InlineData("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01", true)]
    [InlineData("00-00000000000000000000000000000000-b7ad6b7169203331-01", false)]
    [InlineData("00-0af7651916cd43dd8448eb211c80319c-0000000000000000-01", false)]
    [InlineData("ff-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01", false)]
    [InlineData("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-zz", false)]
    [InlineData("", false)]
    public void TraceParent_IsIgnored_UnlessValid(string header, bool isValid)
    {
        // ASP.NET Core has such an activity if it logs requests.
        using var unexported = new Activity("request").Start();

        var parent = StoreActivities.ParentOf(header);

        Assert.Equal(isValid ? "b7ad6b7169203331" : "0000000000000000", parent.SpanId.ToString());
    }

    public void Dispose() => _store.Dispose();

    private ActivityListener Listen()
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == StoreActivities.SourceName,
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    /// <summary>Passes the pipeline without any work of its own, and returns whether it is traced.</summary>
    private sealed class EmptyRequest : StoreRequest<bool>
    {
        public override string? OperationName => null;

        public override string AuditName => "empty";

        public override void RequireAccess(AccessCheck access)
        {
        }

        public override ValueTask<bool> RouteAsync(KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken) =>
            new(context.Trace is not null);
    }
}
