using System.Globalization;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Watches;

/// <summary>The query of a watch.</summary>
/// <param name="Request">The keys and options of the watch.</param>
/// <param name="Wait">How long a long poll waits; null for a stream.</param>
/// <param name="Heartbeat">How long a stream may be silent; null for the default.</param>
internal readonly record struct WatchQuery(WatchRequest Request, TimeSpan? Wait, TimeSpan? Heartbeat)
{
    private const int MinHeartbeatMilliseconds = 1_000;
    private const int MaxHeartbeatMilliseconds = 30_000;

    private static readonly string[] Names = ["key", "prefix", "start", "end", "from", "initial", "values", "previous", "wait", "files", "revision"];

    /// <summary>Reads a query. A parameter with an empty value counts as not given.</summary>
    /// <param name="exchange">The request. Its Last-Event-ID header overrides the query, because a reconnecting browser repeats the original query.</param>
    /// <exception cref="ProblemException">A parameter or header is invalid.</exception>
    public static WatchQuery Read(Exchange exchange)
    {
        var query = exchange.ReadQuery(Names);
        var (isOfFiles, includesValues) = (query.Flag(9, Names[9]) ?? false, query.Flag(6, Names[6]));
        if (isOfFiles && includesValues == true)
        {
            throw ProblemException.BadRequest("values=true cannot be combined with files=true, because a watch never sends the bytes of files.");
        }

        var keys = ReadKeys(query, isOfFiles ? NamespaceId.Files : NamespaceId.Default);
        var wait = ReadWait(query.NonEmpty(8), exchange.Facade.Options.MaxTimeout);
        var heartbeat = ReadHeartbeat(exchange.Headers[HeaderNames.Heartbeat]);
        var request = keys with
        {
            From = exchange.Headers[HeaderNames.LastEventId] is [{ Length: > 0 } id, ..] ? id : query.NonEmpty(4),
            FromRevision = MomentText.TryRead(query.NonEmpty(10), time: null, deleted: null, out var moment, out var problem)
                ? moment.Revision
                : throw new ProblemException(problem),
            Initial = query.Flag(5, Names[5]) ?? false,

            // The value of a name is the description of its file.
            IncludeValues = isOfFiles || (includesValues ?? true),
            IncludePrevious = query.Flag(7, Names[7]) ?? false,
        };
        return request.Initial && wait is not null
            ? throw ProblemException.BadRequest("initial=true cannot be combined with wait. Poll once to get a token, read /v1/kv, then poll from the token.")
            : new WatchQuery(request, wait, heartbeat);
    }

    private static WatchRequest ReadKeys(QueryParameters query, NamespaceId space)
    {
        if (query.NonEmpty(0) is not { } text)
        {
            var (prefix, start, end) = KeyBounds.Read(query[1], query[2], query[3]);
            return WatchRequest.ForRange(space, prefix, start, end);
        }

        if ((query.NonEmpty(1) ?? query.NonEmpty(2) ?? query.NonEmpty(3)) is not null)
        {
            throw ProblemException.BadRequest("key cannot be combined with prefix, start or end.");
        }

        return KeyText.TryRead(text, out var key, out var problem) ? WatchRequest.ForKey(new StoreKey(space, key.Bytes)) : throw new ProblemException(problem);
    }

    private static TimeSpan? ReadWait(string? text, TimeSpan longest) =>
        text is null ? null
        : DurationText.TryRead(text, longest, out var wait) ? wait
        : throw ProblemException.BadRequest($"wait must be a duration such as 30s, at most {longest.TotalSeconds:0}s.");

    private static TimeSpan? ReadHeartbeat(string? text) =>
        text is null ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var ms) && ms is >= MinHeartbeatMilliseconds and <= MaxHeartbeatMilliseconds
            ? TimeSpan.FromMilliseconds(ms)
        : throw ProblemException.BadRequest(
            $"{HeaderNames.Heartbeat} must be a number of milliseconds from {MinHeartbeatMilliseconds} to {MaxHeartbeatMilliseconds}.");
}
