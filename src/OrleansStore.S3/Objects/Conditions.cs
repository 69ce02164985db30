using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using OrleansStore.Files.Names;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Objects;

/// <summary>The conditions of a request on an object, evaluated in the order of RFC 9110, section 13.2.2.</summary>
internal readonly record struct Conditions(string? Match, string? NoneMatch, string? ModifiedSince = null, string? UnmodifiedSince = null)
{
    /// <summary>The headers that guard a write.</summary>
    public static readonly string[] Names = [HeaderNames.IfMatch, HeaderNames.IfNoneMatch, HeaderNames.IfUnmodifiedSince];

    public static readonly string[] SourceNames =
        ["x-amz-copy-source-if-match", "x-amz-copy-source-if-none-match", "x-amz-copy-source-if-modified-since", "x-amz-copy-source-if-unmodified-since"];

    public static Conditions Of(IHeaderDictionary headers) => new(headers.IfMatch, headers.IfNoneMatch, headers.IfModifiedSince, headers.IfUnmodifiedSince);

    public static Conditions OfCopySource(IHeaderDictionary headers) =>
        new(headers[SourceNames[0]], headers[SourceNames[1]], headers[SourceNames[2]], headers[SourceNames[3]]);

    /// <summary>Returns the name of a condition of a write whose date cannot be read, or null.</summary>
    public static string? FindMalformedDate(IHeaderDictionary headers) => Array.Find(
        [HeaderNames.IfUnmodifiedSince, SourceNames[2], SourceNames[3]],
        name => (string?)headers[name] is { Length: > 0 } date && !HeaderUtilities.TryParseDate(date, out _));

    public static S3Exception Unmet() => S3Error.PreconditionFailed.With("A precondition of the request does not hold. Nothing was changed.");

    /// <summary>Whether <c>If-Match</c> or <c>If-Unmodified-Since</c> fails.</summary>
    public bool IsChanged(StoreFileInfo file) => Match is not null ? !Lists(Match, file) : IsModifiedAfter(file, UnmodifiedSince) == true;

    /// <summary>Whether <c>If-None-Match</c> or <c>If-Modified-Since</c> fails.</summary>
    public bool IsUnchanged(StoreFileInfo file) => NoneMatch is not null ? Lists(NoneMatch, file) : IsModifiedAfter(file, ModifiedSince) == false;

    /// <summary>Returns the terms of a write. Only a comparison of ETags makes the store read the present file first.</summary>
    public FileTerms ToTerms() => this switch
    {
        { Match: null, NoneMatch: null or "*", UnmodifiedSince: null } => NoneMatch is null ? FileTerms.None : new() { MustNotExist = true },
        _ => new() { Check = (this with { ModifiedSince = null }).Require },
    };

    /// <summary>Throws unless all conditions hold for a file, or for its absence.</summary>
    public void Require(StoreFileInfo? file)
    {
        if (file is null ? Match is not null : IsChanged(file) || IsUnchanged(file))
        {
            throw file is null ? S3Error.NoSuchKey.With("The object does not exist, so it cannot match the ETag. Nothing was changed.") : Unmet();
        }
    }

    // Clients send ETags with and without quotes.
    private static bool Lists(string tags, StoreFileInfo file) =>
        tags.Split(',', StringSplitOptions.TrimEntries).Any(tag => tag == "*" || tag.Trim('"') == ObjectAttributes.TagOf(file));

    // A read ignores a malformed date. Dates in headers have whole seconds.
    private static bool? IsModifiedAfter(StoreFileInfo file, string? date) =>
        date is not null && HeaderUtilities.TryParseDate(date, out var time) ? file.Modified.ToUnixTimeSeconds() > time.ToUnixTimeSeconds() : null;
}
