using System.Globalization;
using System.Runtime.CompilerServices;
using System.Xml.Linq;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Tags;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Lifecycle;

/// <summary>Says when the objects and uploads with a prefix expire. As in S3, that is always at midnight UTC.</summary>
internal sealed class LifecycleRule
{
    private const int MaxIdLength = 255;
    private const string Abort = "AbortIncompleteMultipartUpload";
    private const string Noncurrent = "NoncurrentVersionExpiration";
    private const string Newer = "NewerNoncurrentVersions";
    private const string DeleteMarker = "ExpiredObjectDeleteMarker";
    private const string Above = "ObjectSizeGreaterThan";
    private const string Below = "ObjectSizeLessThan";

    private static readonly ConditionalWeakTable<string, LifecycleRule[]> Parsed = [];

    private readonly TagSet _tags;
    private readonly long? _aboveBytes;
    private readonly long? _belowBytes;
    private readonly long? _days;
    private readonly DateTimeOffset? _date;
    private readonly long? _uploadDays;
    private readonly long? _noncurrentDays;
    private readonly long? _newerVersions;
    private readonly bool _endsMarkers;

    private LifecycleRule(XElement rule)
    {
        if (rule.Children("Transition").Concat(rule.Children("NoncurrentVersionTransition")).Any())
        {
            throw S3Error.NotImplemented.With("This server has one storage class, so a rule cannot have a transition. Nothing was changed.");
        }

        var filter = FilterOf(rule.WithOnly("ID", "Status", "Prefix", "Filter", "Expiration", Abort, Noncurrent));
        (Prefix, _tags) = (filter.OneText("Prefix") ?? "", TagSet.ReadChildren(filter, TagSet.MaxOfObject));
        (_aboveBytes, _belowBytes) = (filter.Number(Above, 0, long.MaxValue), filter.Number(Below, 1, long.MaxValue));
        (_days, _date) = rule.One("Expiration") is { } expiration ? ReadExpiration(expiration) : default;
        _uploadDays = DaysOf(rule.One(Abort), "DaysAfterInitiation");
        IsEnabled = rule.OneText("Status") switch
        {
            "Enabled" => true,
            "Disabled" => false,
            _ => throw S3Error.MalformedXml.With("The Status of a rule must be Enabled or Disabled."),
        };

        Id = rule.OneText("ID") ?? "";
        (_noncurrentDays, _newerVersions) = rule.One(Noncurrent) is { } noncurrent ? ReadNoncurrent(noncurrent) : default;
        _endsMarkers = rule.One("Expiration")?.OneText(DeleteMarker) == "true";
        if (!EndsVersions && rule.One("Expiration") is null && !EndsUploads)
        {
            throw S3Error.InvalidRequest.With($"A rule needs an action, such as Expiration or {Abort}.");
        }

        if (_aboveBytes >= _belowBytes || (EndsUploads && (_tags.Count > 0 || (_aboveBytes ?? _belowBytes) is not null)))
        {
            throw S3Error.InvalidRequest.With($"{Above} must be less than {Below}, and a rule with {Abort} can filter only by prefix.");
        }
    }

    public string Id { get; }

    public string Prefix { get; }

    public bool IsEnabled { get; }

    public bool EndsObjects => _days is not null || _date is not null;

    /// <summary>Whether it can remove old versions or delete markers.</summary>
    public bool EndsVersions => EndsObjects || _endsMarkers || (_noncurrentDays ?? _newerVersions) is not null;

    public bool EndsUploads => _uploadDays is not null;

    /// <exception cref="S3Exception">The configuration is invalid, or asks for something that the server cannot do.</exception>
    public static LifecycleRule[] ReadAll(XElement document)
    {
        var ids = document.WithOnly("Rule").Elements().Select(static rule => rule.OneText("ID")).OfType<string>().ToList();
        if (ids.Exists(static id => id.Length > MaxIdLength) || ids.Distinct().Count() < ids.Count)
        {
            throw S3Error.InvalidArgument.With($"The ID of a rule must be unique, and have at most {MaxIdLength} characters.");
        }

        return document.HasElements ? [.. document.Elements().Select(static rule => new LifecycleRule(rule))] : throw document.Lacks("Rule");
    }

    /// <summary>Refuses combinations that S3 refuses. Release 0.5 has stored them, so they are still read and obeyed.</summary>
    public void RequireAcceptedByS3()
    {
        if (_endsMarkers && (EndsObjects || _tags.Count > 0))
        {
            throw (EndsObjects ? S3Error.MalformedXml : S3Error.InvalidRequest).With($"{DeleteMarker} cannot be combined with Days, a Date or a tag.");
        }
    }

    /// <summary>Returns the rules that are in force under the settings of a bucket.</summary>
    public static LifecycleRule[] InForce(IReadOnlyDictionary<string, string> settings) =>
        settings.TryGetValue(BucketMarker.Lifecycle, out var stored) && !settings.ContainsKey(BucketMarker.LifecyclePaused)
            ? Parsed.GetValue(stored, static text => [.. ReadAll(ConfigurationXml.Parse(text)).Where(static rule => rule.IsEnabled)])
            : [];

    /// <summary>Whether an object that has the <see cref="Prefix"/> has expired.</summary>
    public bool HasExpired(StoreFileInfo file, DateTimeOffset now) => now >= ExpiryOf(file);

    /// <summary>Returns when an object that has the <see cref="Prefix"/> expires; null if the rule does not end it.</summary>
    public DateTimeOffset? ExpiryOf(StoreFileInfo file) => Selects(file) ? _date ?? MidnightAfter(Arrival.Of(file), _days) : null;

    /// <summary>Whether an old version that has the <see cref="Prefix"/> has expired.</summary>
    /// <param name="version">The version.</param>
    /// <param name="successor">The next newer version.</param>
    /// <param name="newer">The number of newer versions, without the latest.</param>
    /// <param name="now">The present time.</param>
    public bool HasExpired(StoreFileInfo version, StoreFileInfo successor, int newer, DateTimeOffset now) =>
        (_noncurrentDays ?? _newerVersions) is not null && newer >= (_newerVersions ?? 0) && Selects(version)
        && now >= MidnightAfter(Arrival.Of(successor), _noncurrentDays ?? 0);

    /// <summary>Whether a delete marker without other versions has expired.</summary>
    public bool HasExpiredAlone(StoreFileInfo marker, DateTimeOffset now) => (_endsMarkers && Selects(marker)) || HasExpired(marker, now);

    /// <summary>Whether an upload that has the <see cref="Prefix"/> has expired.</summary>
    public bool HasExpired(FileUploadInfo upload, DateTimeOffset now) => now >= MidnightAfter(upload.Created, _uploadDays);

    private bool Selects(StoreFileInfo file) =>
        file.Size > (_aboveBytes ?? -1) && file.Size < (_belowBytes ?? long.MaxValue) && _tags.IsSubsetOf(TagSet.Of(file));

    // A time beyond the calendar never comes.
    private static DateTimeOffset? MidnightAfter(DateTimeOffset start, long? days) =>
        days < (DateTimeOffset.MaxValue - start).Days ? new DateTimeOffset(start.UtcDateTime.Date.AddDays(days.Value + 1), TimeSpan.Zero) : null;

    private static (long? Days, long? Newer) ReadNoncurrent(XElement action) => action.WithOnly("NoncurrentDays", Newer).HasElements
        ? (action.Number("NoncurrentDays", 1, int.MaxValue), action.Number(Newer, 1, int.MaxValue))
        : throw action.Lacks("NoncurrentDays");

    private static long? DaysOf(XElement? action, string name) =>
        action is null ? null : action.WithOnly(name).Number(name, 1, int.MaxValue) ?? throw action.Lacks(name);

    /// <summary>Returns the element whose children are the conditions. In the older form of a rule, that is the rule itself.</summary>
    private static XElement FilterOf(XElement rule) =>
        rule.One("Filter")?.WithOnly("And", "Prefix", "Tag", Above, Below) is not { } filter ? rule
        : rule.One("Prefix") is null && filter.Elements().Count() <= 1 ? filter.One("And")?.WithOnly("Prefix", "Tag", Above, Below) ?? filter
        : throw S3Error.MalformedXml.With("A rule has either a Prefix or a Filter. Several conditions of a Filter must be inside an And.");

    private static (long? Days, DateTimeOffset? Date) ReadExpiration(XElement expiration)
    {
        var (days, text) = (expiration.WithOnly("Days", "Date", DeleteMarker).Number("Days", 1, int.MaxValue), expiration.OneText("Date"));
        if (!expiration.HasElements || (days is not null && text is not null) || expiration.OneText(DeleteMarker) is not (null or "true" or "false"))
        {
            throw S3Error.MalformedXml.With("An Expiration needs either Days or a Date.");
        }

        return text is null ? (days, null)
            : DateTimeOffset.TryParseExact(text, "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var date)
                && date.UtcDateTime.TimeOfDay == TimeSpan.Zero ? (null, date)
            : throw S3Error.InvalidArgument.With("The Date of an Expiration must be at midnight UTC, such as 2030-01-31T00:00:00Z.");
    }
}
