using OrleansStore.Files.Requests;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Targets;

namespace OrleansStore.S3.Lifecycle;

/// <summary>Tells a client when an object will expire, and by which rule.</summary>
internal static class ExpirationHeader
{
    public static async ValueTask WriteAsync(S3Exchange exchange, StoreFileInfo file)
    {
        if (exchange.Response.HasStarted || exchange.Version is not null
            || LifecycleRule.InForce(exchange.RecentSettings.Find(exchange) ?? await ReadNearbyAsync(exchange)) is not [_, ..] rules)
        {
            return;
        }

        var key = file.Path[exchange.Name.Directory.Length..];
        if (rules.Where(rule => key.StartsWith(rule.Prefix, StringComparison.Ordinal)).MinBy(rule => rule.ExpiryOf(file)) is { } first
            && first.ExpiryOf(file) is { } time)
        {
            exchange.Response.Headers["x-amz-expiration"] = $"expiry-date=\"{time:r}\", rule-id=\"{UriText.Encode(first.Id)}\"";
        }
    }

    private static async Task<IReadOnlyDictionary<string, string>> ReadNearbyAsync(S3Exchange exchange)
    {
        var settings = ProtocolAttributes.None.Headers;
        try
        {
            using var marker = await exchange.ExecuteAsync(new OpenFileRequest(exchange.Name.Directory, ReadConsistency.Eventual) { IsPublic = true });
            settings = marker?.Info.Attributes.Headers ?? settings;
        }
        catch (StoreException failure) when (failure.IsTransient)
        {
            // The request itself has succeeded, so it is answered without the header.
        }

        exchange.RecentSettings.Remember(exchange, settings);
        return settings;
    }
}
