using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Cors;

/// <summary>Tells browsers which pages may use a bucket. A bucket without rules follows the origins in the settings of the server.</summary>
internal static class CorsHandler
{
    public static async Task PreflightAsync(S3Exchange exchange)
    {
        if (exchange.Headers.Origin.Count != 1 || exchange.Headers.AccessControlRequestMethod.Count != 1)
        {
            throw S3Error.InvalidRequest.With("A preflight request needs the headers Origin and Access-Control-Request-Method.");
        }

        if (!await TryAllowAsync(exchange))
        {
            throw S3Error.AccessForbidden.With("No CORS rule allows this origin with this method and these headers. Add one with PutBucketCors.");
        }
    }

    /// <summary>Arranges for the CORS headers if a rule matches. They are added when the response starts, so a page can also read errors.</summary>
    public static async Task<bool> TryAllowAsync(S3Exchange exchange)
    {
        var (origin, method) = (exchange.Headers.Origin.ToString(), (string?)exchange.Headers.AccessControlRequestMethod ?? exchange.Request.Method);
        var requested = exchange.Headers.GetCommaSeparatedValues(HeaderNames.AccessControlRequestHeaders);
        if (Array.Find(await FindRulesAsync(exchange), each => each.Allows(origin, method, requested)) is not { } rule)
        {
            return false;
        }

        exchange.Response.OnStarting(() =>
        {
            var (headers, isForAll) = (exchange.Response.Headers, rule.Origins.Contains("*"));
            headers.AccessControlAllowOrigin = isForAll && !ReferenceEquals(rule, CorsRule.Unrestricted) ? "*" : origin;
            headers.AccessControlAllowCredentials = isForAll ? null : "true";
            headers.AccessControlAllowMethods = Join(rule.Methods);
            headers.AccessControlAllowHeaders = Join(requested);
            headers.AccessControlExposeHeaders = Join(rule.ExposedHeaders);
            headers.AccessControlMaxAge = rule.MaxAgeSeconds?.ToString(CultureInfo.InvariantCulture);
            return Task.CompletedTask;
        });
        return true;
    }

    private static async Task<CorsRule[]> FindRulesAsync(S3Exchange exchange) =>
        exchange.Name.Bucket.Length > 0 && (await BucketSettings.ConsultAsync(exchange)).TryGetValue(BucketSettings.Cors, out var stored)
            ? CorsRule.ReadAll(ConfigurationXml.Parse(stored))
            : exchange.Request.Facade.Cors?.Allows(exchange.Http) == true ? [CorsRule.Unrestricted] : [];

    private static string? Join(string[] values) => values.Length == 0 ? null : string.Join(", ", values);
}
