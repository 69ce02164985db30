using System.Text;
using OrleansStore.Contract;
using OrleansStore.Files.Requests;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;
using OrleansStore.Http.Scans;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Files;

/// <summary>Lists one page of files. A parameter with an empty value counts as not given.</summary>
internal static class FileListHandler
{
    // A path, a separator and a version id.
    private const int MaxPositionBytes = FileLimits.MaxPathBytes + 32;

    private static readonly string[] Names =
    [
        Route.PrefixParameter, "delimiter", "limit", "cursor", "deleted", "versions", ConsistencyText.Parameter, ReadLevel.SeenParameter,
        ReadLevel.StalenessParameter,
    ];

    public static async Task HandleAsync(Exchange exchange)
    {
        var query = new FileQuery(exchange, Names);
        var (prefix, level, isDeleted) = (query.Text(Route.PrefixParameter), query.Level, query.Flag("deleted"));
        var range = new KeyBounds(Encoding.UTF8.GetBytes(prefix), [], []);
        var moment = isDeleted ? ReadMoment.KnownDeletedSince(WallTime.Zero) : default;
        byte[] after = [];
        if (query.NonEmpty("cursor") is { } cursor && !ScanCursor.TryRead(cursor, range, moment, out after, MaxPositionBytes))
        {
            throw ProblemException.BadRequest("The cursor belongs to another query. Send it with the same prefix and deleted.");
        }

        exchange.Use(level);
        var request = new ListFilesRequest(prefix)
        {
            Delimiter = query.Text("delimiter"),
            After = Encoding.UTF8.GetString(after),
            Limit = query.Limit,
            Consistency = isDeleted ? ReadConsistency.Linearizable : level.Consistency,
            IsDeleted = isDeleted,
            HasVersions = query.Flag("versions"),
        };
        var page = await exchange.ExecuteAsync(request, isWrite: false);
        await Reply.LongJsonAsync(exchange, new FileListAnswer(
            [.. page.Items.Select(FileEntries.ToEntry)],
            [.. page.Prefixes.Select(FileText.Encode)],
            page.Next is { } next ? ScanCursor.Write(range, moment, Encoding.UTF8.GetBytes(next)) : null));
    }
}
