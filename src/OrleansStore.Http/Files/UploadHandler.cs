using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.Contract;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.Http.Bodies;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Files;

/// <summary>Uploads in parts.</summary>
internal static class UploadHandler
{
    private const int MaxDescriptionBytes = 64 * 1024;

    // This is enough for all parts with their checksums, also if the JSON is indented.
    private const int MaxCommitBytes = FileLimits.MaxParts * 128;

    private const int IdLength = 2 * ContentId.Bytes;

    private static readonly string[] ListNames = [Route.PrefixParameter, "limit", "cursor"];
    private static readonly string[] PartNames = ["crc32c"];
    private static readonly string[] CommitNames = ["crc32c", .. FileWrites.Parameters];

    public static async Task BeginAsync(Exchange exchange)
    {
        var body = StrictBody.Read<UploadBody>(await exchange.ReadBodyAsync(MaxDescriptionBytes));
        Dictionary<string, string> metadata = [];
        foreach (var (name, value) in body.Metadata ?? FileDescription.None.Metadata)
        {
            if (!metadata.TryAdd(name.ToLowerInvariant(), value))
            {
                throw new MalformedJsonException("A metadata name is given twice. Names are not case-sensitive.", "/metadata");
            }
        }

        var description = new FileDescription { ContentType = body.ContentType ?? "", Metadata = metadata };
        var upload = await exchange.ExecuteAsync(new CreateUploadRequest(ReadPath(body), description), isWrite: true);
        await Reply.JsonAsync(exchange, upload.ToAnswer(), StatusCodes.Status201Created);
    }

    public static async Task ListAsync(Exchange exchange)
    {
        var query = new FileQuery(exchange, ListNames);
        var request = new ListUploadsRequest(query.Text(Route.PrefixParameter)) { Limit = query.Limit, After = ReadCursor(query.NonEmpty("cursor")) };
        var (uploads, hasMore) = await exchange.ExecuteAsync(request, isWrite: false);
        var next = hasMore ? uploads[^1].Id + Base64Url.EncodeToString(Encoding.UTF8.GetBytes(uploads[^1].Path)) : null;
        await Reply.LongJsonAsync(exchange, new PageAnswer<UploadAnswer>([.. uploads.Select(FileEntries.ToAnswer)], next));
    }

    public static async Task ShowAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var (upload, parts) = await exchange.ExecuteAsync(new GetUploadRequest(ReadName(exchange)), isWrite: false);
        await Reply.LongJsonAsync(exchange, upload.ToAnswer() with { Parts = [.. parts.Select(FileEntries.ToAnswer)] });
    }

    public static async Task AbortAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await exchange.ExecuteAsync(new AbortUploadRequest(ReadName(exchange)), isWrite: true);
        await Reply.NoContentAsync(exchange);
    }

    public static async Task PutPartAsync(Exchange exchange)
    {
        var (query, name, number) = (new FileQuery(exchange, PartNames), ReadName(exchange), ReadNumber(exchange.Target.Path));
        await using var body = FileBodyStream.Open(exchange);
        var part = await exchange.ExecuteAsync(new PutPartRequest(name, number, body.ToBody(query.Checksum)), isWrite: false);
        await Reply.JsonAsync(exchange, part.ToAnswer());
    }

    public static async Task CommitAsync(Exchange exchange)
    {
        var query = new FileQuery(exchange, CommitNames);
        var (commit, terms) = (new UploadCommit(ReadName(exchange)) { Crc32C = query.Checksum }, FileWrites.ReadTerms(exchange, query));
        ProblemException.ThrowIfAny(RequestHeaders.RefuseEncodings(exchange));
        var body = await BodyReader.ReadAsync(exchange, Math.Min(MaxCommitBytes, exchange.Facade.Options.MaxJsonBodyBytes));
        ProblemException.ThrowIfAny(body.Problem);
        await FileWrites.RunAsync(exchange, new CommitUploadRequest(commit with { Parts = FileStepJson.ReadChosenParts(body.Bytes) }, terms));
    }

    private static string ReadPath(UploadBody body)
    {
        try
        {
            return FileText.ParsePath(body.Path);
        }
        catch (MalformedJsonException mistake)
        {
            throw mistake.At("/path");
        }
    }

    // The store reports an id of the wrong form as an upload that does not exist.
    private static UploadName ReadName(Exchange exchange)
    {
        var rest = exchange.Target.Path[Route.UploadPrefix.Length..];
        return new UploadName((rest.IndexOf('/') is >= 0 and var end ? rest[..end] : rest).ToString());
    }

    private static int ReadNumber(ReadOnlySpan<char> path) =>
        int.TryParse(path[(path.LastIndexOf('/') + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number is >= 1 and <= FileLimits.MaxParts
            ? number
            : throw ProblemException.BadRequest($"The number of a part must be a whole number from 1 to {FileLimits.MaxParts}.");

    /// <summary>Reads the id of the last upload of the previous page, which is followed by its path in base64url.</summary>
    private static (string Path, string Id) ReadCursor(string? text) =>
        text is null ? ("", "")
        : text.Length > IdLength && ContentId.TryParse(text.AsSpan(0, IdLength), out _) && Base64Url.IsValid(text.AsSpan(IdLength))
            ? (Encoding.UTF8.GetString(Base64Url.DecodeFromChars(text.AsSpan(IdLength))), text[..IdLength])
        : throw ProblemException.BadRequest("The cursor does not belong to this listing. Send the value of next from the previous page.");
}
