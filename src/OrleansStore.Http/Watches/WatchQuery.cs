using System.Diagnostics.CodeAnalysis;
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

    // A bound may be the successor of the longest key, which is one byte longer.
    private const int MaxBoundBytes = StoreLimits.MaxKeyBytes + 1;

    private static readonly string[] Names = ["key", "prefix", "start", "end", "from", "initial", "values", "previous", "wait"];

    /// <summary>Reads a query. A parameter with an empty value counts as not given.</summary>
    /// <param name="exchange">The request. Its Last-Event-ID header overrides the query, because a reconnecting browser repeats the original query.</param>
    /// <param name="watch">The parsed query, if the result is true.</param>
    /// <param name="problem">The problem, if the result is false.</param>
    public static bool TryRead(Exchange exchange, out WatchQuery watch, [NotNullWhen(false)] out Problem? problem)
    {
        watch = default;
        if (!QueryParameters.TryRead(exchange.Target.Query, Names, out var parameters, out problem))
        {
            return false;
        }

        var (isInitial, hasValues, hasPrevious) = (FlagOf(parameters[5], false), FlagOf(parameters[6], true), FlagOf(parameters[7], false));
        var waitProblem = ReadWait(parameters[8], exchange.Facade.Options.MaxTimeout, out var wait);
        var heartbeatProblem = ReadHeartbeat(exchange.Headers[HeaderNames.Heartbeat], out var heartbeat);
        problem = ReadKeys(parameters, out var request)
            ?? waitProblem
            ?? heartbeatProblem
            ?? (isInitial is null ? Problem.BadRequest("initial must be true or false.") : null)
            ?? (hasValues is null ? Problem.BadRequest("values must be true or false.") : null)
            ?? (hasPrevious is null ? Problem.BadRequest("previous must be true or false.") : null)
            ?? (isInitial == true && wait is not null
                ? Problem.BadRequest("initial=true has no pages. Take a token with a first poll, read the records with /v1/kv, and go on from the token.")
                : null);
        if (problem is not null)
        {
            return false;
        }

        var last = exchange.Headers[HeaderNames.LastEventId];
        var from = last.Count > 0 && last[0] is { Length: > 0 } id ? id : parameters[4] is { Length: > 0 } token ? token : null;
        request = request! with { From = from, Initial = isInitial == true, IncludeValues = hasValues == true, IncludePrevious = hasPrevious == true };
        watch = new WatchQuery(request, wait, heartbeat);
        return true;
    }

    private static Problem? ReadKeys(QueryParameters parameters, out WatchRequest? request)
    {
        request = null;
        var hasRange = parameters[1] is { Length: > 0 } || parameters[2] is { Length: > 0 } || parameters[3] is { Length: > 0 };
        if (parameters[0] is { Length: > 0 } text)
        {
            if (hasRange)
            {
                return Problem.BadRequest("key does not go with prefix, start or end.");
            }

            if (!KeyText.TryRead(text, out var key, out var problem))
            {
                return problem;
            }

            request = WatchRequest.ForKey(key);
            return null;
        }

        var prefixProblem = KeyText.TryReadBytes(parameters[1], Names[1], StoreLimits.MaxKeyBytes, out var prefix);
        var startProblem = KeyText.TryReadBytes(parameters[2], Names[2], MaxBoundBytes, out var start);
        var endProblem = KeyText.TryReadBytes(parameters[3], Names[3], MaxBoundBytes, out var end);
        request = WatchRequest.ForRange(NamespaceId.Default, prefix, start, end);
        return prefixProblem ?? startProblem ?? endProblem;
    }

    private static Problem? ReadWait(string? text, TimeSpan longest, out TimeSpan? wait)
    {
        wait = null;
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        if (!DurationText.TryRead(text, longest, out var length))
        {
            return Problem.BadRequest($"wait must be a length of time such as 30s, at most {longest.TotalSeconds:0}s.");
        }

        wait = length;
        return null;
    }

    private static Problem? ReadHeartbeat(string? text, out TimeSpan? heartbeat)
    {
        var isValid = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
            && milliseconds is >= MinHeartbeatMilliseconds and <= MaxHeartbeatMilliseconds;
        heartbeat = isValid ? TimeSpan.FromMilliseconds(milliseconds) : null;
        return isValid || text is null
            ? null
            : Problem.BadRequest($"{HeaderNames.Heartbeat} must be a number of milliseconds from {MinHeartbeatMilliseconds} to {MaxHeartbeatMilliseconds}.");
    }

    private static bool? FlagOf(string? text, bool otherwise) => text switch
    {
        null or "" => otherwise,
        "false" or "0" => false,
        "true" or "1" => true,
        _ => null,
    };
}
