using System.Text;
using OrleansStore.Contract.Jobs;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Jobs;

namespace OrleansStore.Service.Requests.Jobs;

/// <summary>Lists the queues that the caller may read. Not even the cursor names another one.</summary>
/// <param name="scope">The prefix of a namespace, which the names in the query and in the answer lack.</param>
/// <param name="query">The prefix of the names, and the page.</param>
internal sealed class ListQueuesRequest(string scope, QueueQuery query) : CompositeRequest<object>
{
    private KeyspaceRights? _limits;

    public override string AuditName => "list-queues";

    public override void RequireAccess(AccessCheck access)
    {
        access.InKeyspace();
        _limits = access.Limits;
    }

    public override async ValueTask<object> RunAsync(IStoreService store, RequestContext context, CancellationToken cancellationToken)
    {
        var (prefix, start) = (scope + query.Filter, scope + query.Cursor);
        if (Math.Max(Encoding.UTF8.GetByteCount(prefix), Encoding.UTF8.GetByteCount(start)) > QueueLimits.MaxNameBytes
            || query.Limit is < 1 or > ScanRequest.MaxLimit)
        {
            throw new StoreException(
                ErrorCode.BadRequest, $"A name has at most {QueueLimits.MaxNameBytes} bytes, and the limit is from 1 to {ScanRequest.MaxLimit}.");
        }

        List<string> names = [];
        for (var scan = QueueRegistry.ScanOf(prefix, start); scan is not null && names.Count <= query.Limit;)
        {
            var page = await store.ScanAsync(scan, context, cancellationToken);
            names.AddRange((page.Status == ReadStatus.Found ? page.Records : throw RecordFailures.Of(page.Status)).Select(QueueRegistry.NameOf)
                .Where(name => _limits?.Covers(KeyRights.Read, KeyRange.Of(NamespaceId.Default, new QueueKeys(name).All)) != false)
                .Select(name => name[scope.Length..]));
            scan = page.Next is { } next ? scan.ContinueAt(next) : null;
        }

        return new QueuesAnswer([.. names.Take(query.Limit)], names.ElementAtOrDefault(query.Limit));
    }
}
