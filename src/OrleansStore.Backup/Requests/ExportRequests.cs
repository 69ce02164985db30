using OrleansStore.Backup.Exports;
using OrleansStore.Backup.Hosting;
using OrleansStore.Service;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Backup.Requests;

/// <summary>A request about an export, which is executed in one keyspace. It needs the rights of a scan of its range.</summary>
internal abstract class ExportRequest<TResult>(ExportRange range) : BackupRequest<TResult>
{
    public override bool UsesRecords => true;

    protected ExportRange Range => range;

    protected override string TimeoutMessage => "The replicas did not answer within the timeout of the request.";

    public override void RequireEntry(AccessCheck access) => access.Client();

    public override void RequireAccess(AccessCheck access) => access.Records(StoreAction.Scan, NamespaceId.Default, range.Prefix, range.Start, range.End);
}

/// <summary>Fixes the instant of an export. It holds for all keyspaces.</summary>
internal sealed class OpenExportRequest(ExportRange range) : ExportRequest<(string Id, WallTime Time)>(range)
{
    public override string OperationName => "open-export";

    protected override Task<(string Id, WallTime Time)> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken) =>
        service.Exports.OpenAsync(cancellationToken);
}

/// <summary>Describes a range of keys at the instant of an export.</summary>
internal sealed class SummarizeExportRequest(string id, ExportRange range) : ExportRequest<ExportSummary>(range)
{
    public override string OperationName => "summarize-export";

    protected override Task<ExportSummary> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken) =>
        service.Exports.ReadAsync(id, Router.Map.Keyspace, keyspace => keyspace.SummarizeAsync(Range, cancellationToken));
}

/// <summary>Reads a page of a bucket at the instant of an export. Without a bucket, it only keeps the export open.</summary>
internal sealed class ReadExportRequest(string id, ExportRange range, int? bucket, bool readsFronts) : ExportRequest<ExportPage>(range)
{
    public override string OperationName => "read-export";

    // No rule names the keys of the fronts, so they need the right to read all keys.
    public override void RequireAccess(AccessCheck access)
    {
        base.RequireAccess(access);
        if (readsFronts)
        {
            access.Records(StoreAction.Scan, NamespaceId.Default, default);
        }
    }

    protected override Task<ExportPage> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken) =>
        service.Exports.ReadAsync(id, Router.Map.Keyspace, keyspace => bucket is { } position
            ? keyspace.ReadAsync(position, readsFronts ? NamespaceId.Fronts : NamespaceId.Default, Range, cancellationToken)
            : Task.FromResult(new ExportPage([], Last: null)));
}

/// <summary>Ends an export, and returns whether this process had it.</summary>
internal sealed class CloseExportRequest(string id, ExportRange range) : ExportRequest<bool>(range)
{
    public override string OperationName => "close-export";

    protected override Task<bool> RunAsync(BackupService service, RequestContext context, CancellationToken cancellationToken) =>
        service.Exports.CloseAsync(id);
}
