using System.Globalization;
using System.Xml.Linq;
using OrleansStore.Files.Requests;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Objects;
using OrleansStore.S3.Xml;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Configuration;

/// <summary>Gets and puts the versioning and the object lock of a bucket. They are in the topology, because the state machines obey them.</summary>
internal static class VersioningHandler
{
    private const string Root = "VersioningConfiguration";
    private const string LockRoot = "ObjectLockConfiguration";
    private const string Enabled = nameof(Enabled);
    private const string Suspended = nameof(Suspended);

    public static async Task GetAsync(S3Exchange exchange) =>
        await exchange.AnswerAsync(Element(Root, await ReadAsync(exchange) is { } rule ? Element("Status", rule.IsSuspended ? Suspended : Enabled) : null));

    public static async Task PutAsync(S3Exchange exchange)
    {
        var document = (await exchange.RequireXmlAsync(Root)).WithOnly("Status", "MfaDelete", "MFADelete");
        if ((document.OneText("MfaDelete") ?? document.OneText("MFADelete")) is not (null or "Disabled"))
        {
            throw S3Error.NotImplemented.With("This server does not implement MFA delete. Use object lock. Nothing was changed.");
        }

        var isSuspended = document.OneText("Status") is (Enabled or Suspended) and var status
            ? status == Suspended
            : throw S3Error.MalformedXml.With($"The Status must be {Enabled} or {Suspended}.");

        await exchange.RequireBucketAsync(exchange.Name);
        try
        {
            await exchange.ExecuteAsync(new SetVersionRuleRequest(exchange.Name.Directory, new(isSuspended)) { CreatesMarker = true });
        }
        catch (StoreException refusal) when (refusal.Code == ErrorCode.PreconditionFailed && isSuspended)
        {
            throw S3Error.InvalidBucketState.With("The bucket has object lock, so its versioning cannot be suspended.");
        }
    }

    public static async Task GetLockAsync(S3Exchange exchange)
    {
        if (await ReadAsync(exchange) is not { IsLocked: true } rule)
        {
            throw S3Error.NoSuchLockConfiguration.With($"The bucket '{exchange.Name.Bucket}' has no object lock.");
        }

        var retention = ObjectLockHeaders.Format(rule.DefaultMode) is { } mode
            ? Element("Rule", Element("DefaultRetention", Element("Mode", mode), Element(rule.CountsYears ? "Years" : "Days", rule.Period)))
            : null;
        await exchange.AnswerAsync(Element(LockRoot, Element("ObjectLockEnabled", Enabled), retention));
    }

    public static async Task PutLockAsync(S3Exchange exchange)
    {
        var rule = ReadLock(await exchange.RequireXmlAsync(LockRoot));
        if (await ReadAsync(exchange) is not { IsSuspended: false })
        {
            throw S3Error.InvalidBucketState.With("Object lock needs a bucket whose versioning is enabled.");
        }

        await exchange.ExecuteAsync(new SetVersionRuleRequest(exchange.Name.Directory, rule));
    }

    public static VersionRule ReadLock(XElement document)
    {
        if (document.WithOnly("ObjectLockEnabled", "Rule").OneText("ObjectLockEnabled") != Enabled)
        {
            throw S3Error.MalformedXml.With($"ObjectLockEnabled must be {Enabled}. Object lock cannot be turned off.");
        }

        if (document.One("Rule")?.WithOnly("DefaultRetention").One("DefaultRetention")?.WithOnly("Mode", "Days", "Years") is not { } retention)
        {
            return new(IsLocked: true);
        }

        var (mode, days, years) = (ObjectLockHeaders.ParseMode(retention.OneText("Mode")), retention.OneText("Days"), retention.OneText("Years"));
        if (mode is null || (days is null) == (years is null) || !int.TryParse(days ?? years, CultureInfo.InvariantCulture, out var period))
        {
            throw S3Error.MalformedXml.With("A DefaultRetention needs the Mode GOVERNANCE or COMPLIANCE, and a number of either Days or Years.");
        }

        return period > 0 && period <= (years is null ? VersionRule.MaxDays : VersionRule.MaxYears)
            ? new(IsSuspended: false, IsLocked: true, mode.Value, period, CountsYears: years is not null)
            : throw S3Error.InvalidRetentionPeriod.With($"A default retention must be from one day to {VersionRule.MaxYears} years.");
    }

    private static async Task<VersionRule?> ReadAsync(S3Exchange exchange)
    {
        await exchange.RequireBucketAsync(exchange.Name);
        return await exchange.ExecuteAsync(new GetVersionRuleRequest(exchange.Name.Directory));
    }
}
