using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Http.Tests.Support;

/// <summary>A store that answers as a test says.</summary>
internal sealed class ScriptedStore : FakeStore
{
    public static readonly RequestId Id = RequestId.ForSession(SessionId.Create(new WallTime(1000), 0, 1), 5);

    private readonly MemoryStore _rest = new();

    public Func<Transaction, RequestIdentity, RequestContext, CancellationToken, Task<WriteResult>>? Write { get; set; }

    public Func<RequestContext, CancellationToken, Task<ReadResult>>? Read { get; set; }

    public Func<ScanRequest, ScanReply>? Scan { get; set; }

    public Func<WallTime?, OutcomeResult>? Outcome { get; set; }

    public Func<StoreStatus>? Status { get; set; }

    protected override Task AnswerAsync(GuardedRequest request, RequestContext context, CancellationToken cancellationToken) => request switch
    {
        CommitRequest write => Write is null
            ? _rest.ExecuteAsync(write, context, cancellationToken).AsTask()
            : ReplyAsync(Write(write.Transaction, write.Identity, context, cancellationToken)),
        GetRequest get => Read is null ? _rest.ExecuteAsync(get, context, cancellationToken).AsTask() : ReplyAsync(Read(context, cancellationToken)),
        ScanPageRequest page => Scan is null ? _rest.ExecuteAsync(page, context, cancellationToken).AsTask() : Task.FromResult(Scan(page.Begin())),
        GetOutcomeRequest outcome => Outcome is null
            ? _rest.ExecuteAsync(outcome, context, cancellationToken).AsTask()
            : Task.FromResult(new StoreReply<OutcomeResult>(new BucketId(2), outcome.RequestId, Outcome(outcome.FirstSent))),
        StatusRequest => Status is null ? _rest.GetStatusAsync().AsTask() : Task.FromResult(Status()),
        _ => base.AnswerAsync(request, context, cancellationToken),
    };

    private static async Task<StoreReply<T>> ReplyAsync<T>(Task<T> result) => new(new BucketId(2), Id, await result);
}
