using OrleansStore.Files.Names;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Xml;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Objects;

/// <summary>Reads and changes the retention and the legal hold of a version. The store decides what is allowed.</summary>
internal static class ObjectLockHandler
{
    public static async Task GetRetentionAsync(S3Exchange exchange)
    {
        var stamp = await ReadAsync(exchange);
        var mode = ObjectLockHeaders.Format(stamp.Mode) ?? throw S3Error.NoSuchRetention.With("The version has no retention.");
        await exchange.AnswerAsync(Element("Retention", Element("Mode", mode), Element("RetainUntilDate", stamp.RetainUntil.ToString())));
    }

    public static async Task PutRetentionAsync(S3Exchange exchange)
    {
        var document = (await exchange.RequireXmlAsync("Retention")).WithOnly("Mode", "RetainUntilDate");
        var wanted = ObjectLockHeaders.ParseRetention(document.OneText("Mode") ?? "", document.OneText("RetainUntilDate") ?? "")
            ?? throw S3Error.MalformedXml.With("A Retention needs the Mode GOVERNANCE or COMPLIANCE, and a RetainUntilDate such as 2030-01-31T00:00:00Z.");
        await CheckAsync(exchange, wanted);
        await BypassIfAskedAsync(exchange, overrides => exchange.UpdateAsync(
            file => FileDescription.Of(file) with { Protection = file.Version with { Mode = wanted.Mode, RetainUntil = wanted.RetainUntil } }, overrides));
    }

    public static async Task GetLegalHoldAsync(S3Exchange exchange) =>
        await exchange.AnswerAsync(Element("LegalHold", Element("Status", (await ReadAsync(exchange)).HasLegalHold ? "ON" : "OFF")));

    public static async Task PutLegalHoldAsync(S3Exchange exchange)
    {
        var isOn = (await exchange.RequireXmlAsync("LegalHold")).WithOnly("Status").OneText("Status") is ("ON" or "OFF") and var status
            ? status == "ON"
            : throw S3Error.MalformedXml.With("The Status of a LegalHold must be ON or OFF.");
        await CheckAsync(exchange, wanted: default);
        await exchange.UpdateAsync(file => FileDescription.Of(file) with { Protection = file.Version with { HasLegalHold = isOn } }, overrides: !isOn);
    }

    /// <summary>Requires a bucket with object lock, and that a retention ends in the future.</summary>
    public static async Task CheckAsync(S3Exchange exchange, VersionStamp wanted)
    {
        if (await exchange.FindVersionRuleAsync(exchange.Name) is not { IsLocked: true })
        {
            await exchange.RequireBucketAsync(exchange.Name);
            throw S3Error.InvalidRequest.With($"The bucket '{exchange.Name.Bucket}' has no object lock. Nothing was changed.");
        }

        var (now, until) = (exchange.Time.GetUtcNow(), DateTimeOffset.FromUnixTimeMilliseconds(wanted.RetainUntil.UnixMilliseconds));
        if (wanted.Mode != RetentionMode.None && (until <= now || !wanted.RetainUntil.IsStorable))
        {
            throw S3Error.InvalidArgument.With($"A retention must end in the future, and by {WallTime.Max}.");
        }
    }

    /// <summary>Runs a change, and again with the bypass of governance if it is refused. Tools ask for that even if no right to it is needed.</summary>
    public static async ValueTask<FileWriteResult> BypassIfAskedAsync(S3Exchange exchange, Func<bool, ValueTask<FileWriteResult>> change)
    {
        try
        {
            return await change(false);
        }
        catch (StoreException refusal) when (
            refusal.Code == ErrorCode.Forbidden && bool.TryParse(exchange.Headers["x-amz-bypass-governance-retention"], out var isAsked) && isAsked)
        {
            return await change(true);
        }
    }

    private static async Task<VersionStamp> ReadAsync(S3Exchange exchange)
    {
        await CheckAsync(exchange, wanted: default);
        using var file = await exchange.OpenTargetAsync();
        return file.Info.Version;
    }
}
