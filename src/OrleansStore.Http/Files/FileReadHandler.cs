using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Conditions;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Files;

/// <summary>GET and HEAD of a file: its bytes, its description or its blocks.</summary>
internal static class FileReadHandler
{
    private static readonly string[] InfoNames = ["version", ConsistencyText.Parameter, ReadLevel.SeenParameter, ReadLevel.StalenessParameter];
    private static readonly string[] BlockNames = ["cursor", .. InfoNames];
    private static readonly string[] Names = ["info", "blocks", .. BlockNames];

    private static readonly Problem Missing = new(ProblemTypes.NotFound, "There is no file at this path.");

    public static Task HandleAsync(Exchange exchange)
    {
        var query = new FileQuery(exchange, Names);
        return ReadAsync(exchange, query, query.Flag("info"), query.Flag("blocks"));
    }

    public static Task DescribeAsync(Exchange exchange) => ReadAsync(exchange, new FileQuery(exchange, InfoNames), wantsInfo: true, wantsBlocks: false);

    public static Task ListBlocksAsync(Exchange exchange) => ReadAsync(exchange, new FileQuery(exchange, BlockNames), wantsInfo: false, wantsBlocks: true);

    private static async Task ReadAsync(Exchange exchange, FileQuery query, bool wantsInfo, bool wantsBlocks)
    {
        var level = query.Level;
        var cursor = query.NonEmpty("cursor") is null ? null : query.Number("cursor", 0, FileLimits.MaxFileBytes);
        _ = RequestConditions.TryRead(exchange.Headers, out var conditions, out var problem);
        ProblemException.ThrowIfAny(cursor is not null && !wantsBlocks ? Problem.BadRequest("cursor needs blocks=true.") : problem);
        exchange.Use(level);
        var request = new OpenFileRequest(query.Path, level.Consistency, query.RevisionIn("version"));
        using var file = await exchange.ExecuteAsync(request, isWrite: false);
        exchange.Identify(request.Bucket, RequestId.None);
        if (file is null)
        {
            await Reply.ProblemAsync(exchange, Missing);
            return;
        }

        var status = conditions.StatusOfRead(file.Info.Revision);
        exchange.Response.Headers.ETag = Texts.EntityTag(file.Info.Revision);
        if (status == StatusCodes.Status412PreconditionFailed)
        {
            var detail = $"The file has revision {file.Info.Revision.Value}, which If-Match does not list.";
            await Reply.ProblemAsync(exchange, new Problem(ProblemTypes.PreconditionFailed, detail));
        }
        else if (status == StatusCodes.Status304NotModified)
        {
            Describe(exchange, file.Info);
            Reply.Start(exchange, status);
        }
        else
        {
            await (wantsBlocks ? SendBlocksAsync(exchange, file, cursor ?? 0)
                : wantsInfo ? Reply.JsonAsync(exchange, file.Info.ToEntry())
                : SendBytesAsync(exchange, file));
        }
    }

    private static Task SendBytesAsync(Exchange exchange, OpenedFile file)
    {
        var (size, headers) = (file.Info.Size, exchange.Response.Headers);
        var range = exchange.IsHead ? null : ByteRange.Select(exchange.Headers, size, headers.ETag!);
        if (range is { Length: 0 })
        {
            headers.ContentRange = string.Create(CultureInfo.InvariantCulture, $"bytes */{size}");
            return Reply.ProblemAsync(exchange, new Problem(ProblemTypes.RangeNotSatisfiable, $"The file has {size} bytes, and the range has none of them."));
        }

        var (offset, length) = range ?? new ByteRange(0, size);
        if (range is not null)
        {
            headers.ContentRange = string.Create(CultureInfo.InvariantCulture, $"bytes {offset}-{offset + length - 1}/{size}");
        }

        Describe(exchange, file.Info);
        headers.AcceptRanges = "bytes";
        headers.ContentType = Texts.OfContentType(file.Info.ContentType);
        headers.ContentLength = length;

        // A file must not run as a page of this origin, or anyone with write access could run scripts here.
        headers.XContentTypeOptions = "nosniff";
        headers.ContentSecurityPolicy = "sandbox";
        return FileSender.SendAsync(exchange, range is null ? StatusCodes.Status200OK : StatusCodes.Status206PartialContent, file, offset, length);
    }

    private static void Describe(Exchange exchange, StoreFileInfo file)
    {
        var headers = exchange.Response.Headers;

        // A cache may store the file, but must revalidate it on each use.
        headers.CacheControl = exchange.IsPrivate ? "private, no-cache" : "no-cache";
        headers.LastModified = file.Modified.ToString("R", CultureInfo.InvariantCulture);
        headers[FileText.ModifiedHeader] = FileEntries.TimeOf(file.Modified).ToString();
        headers[FileText.ChecksumHeader] = FileText.FormatChecksum(file.Crc32C);
        if (file.Metadata.Count > 0)
        {
            headers[FileText.MetadataHeader] = FileText.FormatMetadata(file.Metadata);
        }

        if (file.ExpiresAt is { } end)
        {
            headers[HeaderNames.Expires] = FileEntries.TimeOf(end).ToString();
        }

        if (file.Lease is { } lease)
        {
            headers[HeaderNames.Lease] = lease.ToString();
        }
    }

    private static async Task SendBlocksAsync(Exchange exchange, OpenedFile file, long offset)
    {
        var blocks = await file.ListBlocksAsync(Math.Min(offset, file.Info.Size), exchange.Http.RequestAborted)
            .Take(FileLimits.MaxPageItems)
            .Select(block => new BlockEntry(
                block.Offset,
                block.Record.Length,
                [.. block.Record.Copies.Select(copy => new BlockCopyEntry(copy.Disk.ToString(), file.NameOf(copy.Datacenter), copy.IsDamaged))]))
            .ToListAsync(exchange.Http.RequestAborted);
        var end = blocks is [.., var last] ? last.Offset + last.Size : file.Info.Size;
        await Reply.LongJsonAsync(
            exchange, new FileBlocksAnswer(file.Info.ToEntry(), blocks, end < file.Info.Size ? end.ToString(CultureInfo.InvariantCulture) : null));
    }
}
