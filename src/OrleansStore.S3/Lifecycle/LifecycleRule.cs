using System.Globalization;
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
    private const string DeleteMarker = "ExpiredObjectDeleteMarker";
    private const string Above = "ObjectSizeGreaterThan";
    private const string Below = "ObjectSizeLessThan";

    private readonly TagSet _tags;
    private readonly long? _aboveBytes;
    private readonly long? _belowBytes;
    private readonly long? _days;
    private readonly DateTimeOffset? _date;
    private readonly long? _uploadDays;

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

        // Without versioning there are no former versions or delete markers, so the actions that remove them are always fulfilled.
        if (DaysOf(rule.One(Noncurrent), "NoncurrentDays") is null && rule.One("Expiration") is null && !EndsUploads)
        {
            throw S3Error.InvalidRequest.With($"A rule needs an action, such as Expiration or {Abort}.");
        }

        if (_aboveBytes >= _belowBytes || (EndsUploads && (_tags.Count > 0 || (_aboveBytes ?? _belowBytes) is not null)))
        {
            throw S3Error.InvalidRequest.With($"{Above} must be less than {Below}, and a rule with {Abort} can filter only by prefix.");
        }
    }

    public string Prefix { get; }

    public bool IsEnabled { get; }

    public bool EndsObjects => _days is not null || _date is not null;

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

    /// <summary>Whether an object that has the <see cref="Prefix"/> has expired.</summary>
    public bool HasExpired(StoreFileInfo file, DateTimeOffset now) => (now >= _date || FullDaysBetween(file.Modified, now) >= _days)
        && file.Size > (_aboveBytes ?? -1) && file.Size < (_belowBytes ?? long.MaxValue) && _tags.IsSubsetOf(TagSet.Of(file));

    /// <summary>Whether an upload that has the <see cref="Prefix"/> has expired.</summary>
    public bool HasExpired(FileUploadInfo upload, DateTimeOffset now) => FullDaysBetween(upload.Created, now) >= _uploadDays;

    private static int FullDaysBetween(DateTimeOffset start, DateTimeOffset end) => (end.UtcDateTime.Date - start.UtcDateTime.Date).Days - 1;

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
