using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Targets;

namespace OrleansStore.Http.Listings;

/// <summary>The query of a request for a page of locks or leases.</summary>
/// <param name="Limit">The most items of the page.</param>
/// <param name="Position">Where the page starts; empty for the first page.</param>
/// <param name="Prefix">The prefix of the lock names to list; empty for all.</param>
internal readonly record struct ListingQuery(int Limit, byte[] Position, byte[] Prefix)
{
    private const int DefaultLimit = 100;

    private static readonly string[] LeaseNames = ["limit", "cursor"];
    private static readonly string[] LockNames = [.. LeaseNames, Route.PrefixParameter];

    /// <summary>Reads a query. A parameter with an empty value counts as not given.</summary>
    public static bool TryRead(ReadOnlySpan<char> text, bool listsLocks, out ListingQuery query, [NotNullWhen(false)] out Problem? problem)
    {
        query = default;
        if (!QueryParameters.TryRead(text, listsLocks ? LockNames : LeaseNames, out var parameters, out problem))
        {
            return false;
        }

        var limitProblem = ReadLimit(parameters[0], out var limit);
        var cursorProblem = ReadCursor(parameters[1], listsLocks ? CoordinationListing.LockPrefix : CoordinationListing.LeasePrefix, out var position);
        var prefixProblem = KeyText.TryReadBytes(listsLocks ? parameters[2] : null, Route.PrefixParameter, StoreLimits.MaxLockNameBytes, out var prefix);
        problem = limitProblem ?? cursorProblem ?? prefixProblem;
        query = new ListingQuery(limit, position, prefix);
        return problem is null;
    }

    /// <summary>Returns the cursor for a position, or null at the end of the listing.</summary>
    public static string? CursorOf(byte[]? position) => position is null ? null : Base64Url.EncodeToString(position);

    private static Problem? ReadLimit(string? text, out int limit)
    {
        limit = DefaultLimit;
        var isNumber = string.IsNullOrEmpty(text) || int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit);
        return isNumber && limit is >= 1 and <= ScanRequest.MaxLimit
            ? null
            : Problem.BadRequest($"limit must be a whole number in [1, {ScanRequest.MaxLimit}].");
    }

    private static Problem? ReadCursor(string? text, ReadOnlyMemory<byte> keyPrefix, out byte[] position)
    {
        position = text is not null && Base64Url.IsValid(text, out var length) && length <= StoreLimits.MaxKeyBytes ? Base64Url.DecodeFromChars(text) : [];
        return string.IsNullOrEmpty(text) || position.AsSpan().StartsWith(keyPrefix.Span)
            ? null
            : Problem.BadRequest("The cursor does not belong to this listing. Send the value of next from the previous page.");
    }
}
