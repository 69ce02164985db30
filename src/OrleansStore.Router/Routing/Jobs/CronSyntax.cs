using System.Text.RegularExpressions;
using Cronos;
using OrleansStore.Contract;

namespace OrleansStore.Service.Routing.Jobs;

/// <summary>Parses cron expressions, and refuses those to which other schedulers give another meaning.</summary>
internal static partial class CronSyntax
{
    private const int MaxLength = 256;
    private const string Forms = "A cron expression has five fields, such as '0 7 * * *', or six if the first is the second.";

    /// <exception cref="MalformedJsonException">The expression is invalid.</exception>
    public static CronTimes Parse(string cron, TimeZoneInfo zone)
    {
        var fields = Split(cron);
        if (fields is not ([['@', ..]] or { Length: 5 or 6 }))
        {
            throw Invalid($"{Forms} For an interval, use 'every'.");
        }

        try
        {
            var expression = CronExpression.Parse(string.Join(' ', fields), fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard);
            var keepsPace = fields is [var macro]
                ? macro.ToLowerInvariant() is "@hourly" or "@every_minute" or "@every_second"
                : Array.Exists(fields[..^3], static field => field.AsSpan().ContainsAny("*?-/"));
            return new CronTimes(expression, keepsPace, zone);
        }
        catch (Exception error) when (error is FormatException or MissingSeedException)
        {
            throw Invalid($"{(error is CronFormatException ? error.Message : "The cron expression is invalid.")} {Forms}");
        }
    }

    /// <summary>Checks a new declaration. A stored schedule is not checked, so it keeps the times that it has had.</summary>
    /// <exception cref="MalformedJsonException">The expression is ambiguous, or in the form of another scheduler.</exception>
    public static void RequireOneMeaning(string cron)
    {
        if (FindAmbiguity(Split(cron)) is { } message)
        {
            throw Invalid(message);
        }
    }

    private static string? FindAmbiguity(string[] fields)
    {
        if (Array.Exists(fields, Zone().IsMatch))
        {
            return "A time zone is no part of the cron expression. Give it in 'zone'.";
        }

        if (fields is [_, _, _, _, "?", _] or [_, _, "?", _, _, _] || (fields is [_, _, _, _, _, var last] && Year().IsMatch(last)))
        {
            var five = string.Join(' ', fields[..5]).Replace("cron(", "", StringComparison.Ordinal);
            return $"The sixth field seems to be a year, as in Amazon's schedules, but here six fields begin with the second. Leave the year out: '{five}'.";
        }

        if (fields.Length == 7)
        {
            return $"A cron expression has no year. If the last field is one, leave it out: '{string.Join(' ', fields[..6])}'. {Forms}";
        }

        if (fields is not ([.., var dayOfMonth, _, var dayOfWeek] and { Length: 5 or 6 }))
        {
            return null;
        }

        if (dayOfMonth is not ("*" or "?") && dayOfWeek is not ("*" or "?"))
        {
            return "The cron expression restricts both the day of the month and that of the week, which some programs read as 'or' and others as 'and'. "
                + "Use two schedules, or a form such as 'MON#1' for the first Monday.";
        }

        // Quartz and Amazon require the question mark, and count Sunday as 1.
        if (dayOfMonth == "?" && NumberedDay().IsMatch(dayOfWeek))
        {
            return "With '?', some programs count Sunday as 0 and others as 1. Write the days of the week as names, such as 'MON-FRI' or 'FRI#3'.";
        }

        return Array.Exists(fields[..^3], static field => field.Contains('?', StringComparison.Ordinal))
            ? "Only a day can be '?', because some programs read it as the time of their start. Write '*' or a number."
            : null;
    }

    private static string[] Split(string cron) => cron.Length <= MaxLength
        ? cron.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
        : throw Invalid($"A cron expression has at most {MaxLength} characters.");

    private static MalformedJsonException Invalid(string message) => new(message, "/cron");

    [GeneratedRegex("^((CRON_)?TZ=.*|UTC|GMT|[A-Z]{2,}/[A-Z].*)$", RegexOptions.IgnoreCase)]
    private static partial Regex Zone();

    [GeneratedRegex("[0-9]{4}")]
    private static partial Regex Year();

    // A number after # or / is a count.
    [GeneratedRegex("(^|[,-])[0-9]")]
    private static partial Regex NumberedDay();
}
