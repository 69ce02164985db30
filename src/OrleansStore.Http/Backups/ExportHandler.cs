using OrleansStore.Archive.Reading;
using OrleansStore.Backup.Exports;
using OrleansStore.Backup.Requests;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Backups;

/// <summary>Lets an export read all keyspaces as of one instant.</summary>
internal static class ExportHandler
{
    public static async Task OpenAsync(Exchange exchange)
    {
        var (id, time) = await exchange.AdministerAsync(new OpenExportRequest(RangeOf(exchange)));
        await Reply.JsonAsync(exchange, new ExportAnswer(id, time));
    }

    public static async Task SummarizeAsync(Exchange exchange)
    {
        var summary = await exchange.ExecuteAsync(new SummarizeExportRequest(IdOf(exchange), RangeOf(exchange)), isWrite: false);
        await Reply.JsonAsync(exchange, new ExportSummaryAnswer(summary.Buckets, summary.HasRecords, summary.HasFiles));
    }

    public static async Task ReadAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("prefix", "start", "end", "bucket", "fronts");
        var bucket = BackupHandler.Number(query, 3, "bucket", 0, int.MaxValue);
        var page = await exchange.ExecuteAsync(new ReadExportRequest(IdOf(exchange), RangeOf(query), bucket, query.Flag(4, "fronts") == true), isWrite: false);
        await Reply.LongJsonAsync(exchange, new ExportRecordsAnswer([.. page.Records.Select(EntryOf)], page.Last));
    }

    public static async Task CloseAsync(Exchange exchange)
    {
        await (await exchange.AdministerAsync(new CloseExportRequest(IdOf(exchange), RangeOf(exchange)))
            ? Reply.NoContentAsync(exchange)
            : throw new StoreException(ErrorCode.NotFound, "This server has no such export."));
    }

    private static BackupRecordEntry EntryOf(ExportedRecord exported) => BackupAnswers.EntryOf(exported.Record) with
    {
        Lease = exported.Record.Owner is { Kind: RecordOwnerKind.Lease } owner ? new LeaseId(owner.Id).ToString() : null,
        LeaseEnds = exported.LeaseEnds,
    };

    private static string IdOf(Exchange exchange) => exchange.Target.Path.ToString().Split('/')[3];

    private static ExportRange RangeOf(Exchange exchange) => RangeOf(exchange.ReadQuery("prefix", "start", "end"));

    private static ExportRange RangeOf(QueryParameters query)
    {
        ProblemException.ThrowIfAny(KeyText.TryReadBytes(query[0], "prefix", StoreLimits.MaxKeyBytes, out var prefix));
        ProblemException.ThrowIfAny(KeyText.TryReadBytes(query[1], "start", StoreLimits.MaxKeyBytes + 1, out var start));
        ProblemException.ThrowIfAny(KeyText.TryReadBytes(query[2], "end", StoreLimits.MaxKeyBytes + 1, out var end));
        return new ExportRange(prefix, start, end);
    }
}
