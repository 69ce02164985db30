using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Targets;

/// <summary>Parses the query parameters that select a past revision or time for a read or scan.</summary>
internal static class MomentText
{
    public const string RevisionParameter = "revision";
    public const string TimeParameter = "at";
    public const string DeletedParameter = "deleted";

    /// <summary>Parses the parameters. Each is null if it was not given.</summary>
    /// <param name="revision">A revision of the bucket.</param>
    /// <param name="time">A time; percent-encoded.</param>
    /// <param name="deleted">Whether to return the records that were deleted since that time.</param>
    /// <param name="moment">The moment, if the result is true.</param>
    /// <param name="problem">The problem, if the result is false.</param>
    public static bool TryRead(string? revision, string? time, string? deleted, out ReadMoment moment, [NotNullWhen(false)] out Problem? problem)
    {
        moment = default;
        problem = null;
        if (deleted is not (null or "true" or "known" or "false"))
        {
            problem = Problem.BadRequest("deleted must be true, known or false.");
        }
        else if (time is not null)
        {
            var isTime = WallTime.TryParse(Uri.UnescapeDataString(time), out var parsed);
            problem = revision is not null ? Problem.BadRequest("revision and at cannot be combined. Give one of them.")
                : !isTime ? Problem.BadRequest("at must be a time in RFC 3339 format, such as 2026-05-04T10:00:00Z.")
                : null;
            moment = problem is not null ? default : deleted switch
            {
                "true" => ReadMoment.DeletedSince(parsed),
                "known" => ReadMoment.KnownDeletedSince(parsed),
                _ => ReadMoment.At(parsed),
            };
        }
        else if (deleted is "true" or "known")
        {
            problem = Problem.BadRequest($"deleted={deleted} needs at, the time since which to list deletions.");
        }
        else if (revision is not null)
        {
            var isNumber = ulong.TryParse(revision, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0;
            problem = isNumber ? null : Problem.BadRequest("revision must be a whole number above 0.");
            moment = isNumber ? ReadMoment.At(new Revision(number)) : default;
        }

        return problem is null;
    }
}
