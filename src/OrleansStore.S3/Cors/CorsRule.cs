using System.Xml.Linq;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Cors;

/// <summary>Allows pages of some origins to make some requests. Each of its origins and headers may contain one <c>*</c>.</summary>
internal sealed record CorsRule(string[] Origins, string[] Methods, string[] Headers, string[] ExposedHeaders, long? MaxAgeSeconds)
{
    /// <summary>The rule for an origin that the settings of the server allow.</summary>
    public static readonly CorsRule Unrestricted = new(["*"], ["GET", "HEAD", "PUT", "POST", "DELETE"], ["*"], ["*"], MaxAgeSeconds: 600);

    /// <exception cref="S3Exception">The configuration is invalid.</exception>
    public static CorsRule[] ReadAll(XElement document) =>
        document.WithOnly("CORSRule").HasElements ? [.. document.Elements().Select(Read)] : throw document.Lacks("CORSRule");

    public bool Allows(string origin, string method, string[] headers) =>
        Methods.Contains(method) && Lists(Origins, origin) && headers.All(header => Lists(Headers, header));

    private static CorsRule Read(XElement element)
    {
        _ = element.WithOnly("ID", "AllowedOrigin", "AllowedMethod", "AllowedHeader", "ExposeHeader", "MaxAgeSeconds").OneText("ID");
        var rule = new CorsRule(
            element.Texts("AllowedOrigin"), element.Texts("AllowedMethod"), element.Texts("AllowedHeader"), element.Texts("ExposeHeader"),
            element.Number("MaxAgeSeconds", 0, int.MaxValue));
        if (rule.Origins.Length == 0 || rule.Methods.Length == 0 || rule.Methods.Except(Unrestricted.Methods).Any())
        {
            throw S3Error.InvalidRequest.With($"A CORSRule needs an AllowedOrigin, and some of the methods {string.Join(", ", Unrestricted.Methods)}.");
        }

        return rule.Origins.Concat(rule.Headers).Concat(rule.ExposedHeaders).All(static text => IsWord(text) && text.AsSpan().Count('*') <= 1)
            ? rule
            : throw S3Error.InvalidRequest.With("An origin or a header in a CORSRule must be printable ASCII without spaces, and may have one '*'.");
    }

    // Responses repeat these texts in headers.
    private static bool IsWord(string text) => text.Length > 0 && !text.AsSpan().ContainsAnyExceptInRange('!', '~');

    private static bool Lists(string[] patterns, string text) => IsWord(text) && patterns.Any(pattern => pattern.Split('*') is [var start, var end]
        ? text.StartsWith(start, StringComparison.OrdinalIgnoreCase) && text.AsSpan(start.Length).EndsWith(end, StringComparison.OrdinalIgnoreCase)
        : text.Equals(pattern, StringComparison.OrdinalIgnoreCase));
}
