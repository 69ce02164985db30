using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Objects;

/// <summary>The text forms of the retention and the legal hold of a version.</summary>
internal static class ObjectLockHeaders
{
    private const string Mode = "x-amz-object-lock-mode";
    private const string Until = "x-amz-object-lock-retain-until-date";
    private const string Hold = "x-amz-object-lock-legal-hold";

    // The length of yyyy-MM-dd. An exact format cannot be used, because some clients send nanoseconds.
    private const int DateLength = 10;

    public static string[] Names { get; } = [Mode, Until, Hold];

    /// <summary>Reads the protection that a new object asks for; null if it asks for none.</summary>
    public static VersionStamp? Read(IHeaderDictionary headers)
    {
        var (mode, until, hold) = (headers[Mode].ToString(), headers[Until].ToString(), headers[Hold].ToString());
        return (mode, until, hold) is ("", "", "") ? null
            : ParseRetention(mode, until) is { } retention && hold is "" or "ON" or "OFF" ? retention with { HasLegalHold = hold == "ON" }
            : throw S3Error.InvalidArgument.With($"{Mode} must be GOVERNANCE or COMPLIANCE, and needs a time in {Until}. {Hold} must be ON or OFF.");
    }

    public static void Write(IHeaderDictionary headers, VersionStamp stamp) => (headers[Mode], headers[Until], headers[Hold]) =
        (Format(stamp.Mode), stamp.Mode == RetentionMode.None ? null : stamp.RetainUntil.ToString(), stamp.HasLegalHold ? "ON" : null);

    /// <summary>Reads a mode and a time, which may both be empty; null if they are invalid.</summary>
    public static VersionStamp? ParseRetention(string mode, string until) =>
        (mode, until) is ("", "") ? default(VersionStamp)
        : ParseMode(mode) is { } known && until.ElementAtOrDefault(DateLength) == 'T'
            && DateTimeOffset.TryParse(until, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? new VersionStamp { Mode = known, RetainUntil = new(time.ToUnixTimeMilliseconds()) }
        : null;

    public static RetentionMode? ParseMode(string? text) => text switch
    {
        "GOVERNANCE" => RetentionMode.Governance,
        "COMPLIANCE" => RetentionMode.Compliance,
        _ => null,
    };

    public static string? Format(RetentionMode mode) => mode == RetentionMode.None ? null : mode.ToString().ToUpperInvariant();
}
