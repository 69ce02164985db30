using OrleansStore.Http.Problems;
using static OrleansStore.Http.OpenApi.ApiLocation;

namespace OrleansStore.Http.OpenApi;

/// <summary>The parameters and headers that several operations share.</summary>
internal static class ApiParameters
{
    private const string LeaseSchema = "'type':'string','pattern':'^[0-9a-f]{32}$'";
    private const string Integer = "'type':'integer','format':'int64','minimum':0";

    public static readonly ApiParameter Key = new(
        "key", "1 to 1,024 bytes, which may include slashes. Each percent escape is one byte, `%2F` equals `/`, and nothing is normalised.", ApiLocation.Path);
    public static readonly ApiParameter Key64 = new("key64", "The key as base64url, for keys that a path cannot carry.");
    public static readonly ApiParameter LockName = new("name", "The name of the lock: at most 512 bytes, encoded and placed like a key.", ApiLocation.Path);
    public static readonly ApiParameter LeasePath = new("id", "The id of the lease.", ApiLocation.Path, LeaseSchema);
    public static readonly ApiParameter KeyspaceName = new(
        "name", "1 to 63 letters, digits, `-` and `_`, starting with a letter or digit.", ApiLocation.Path, "'type':'string','maxLength':63");

    public static readonly ApiParameter Prefix = new("prefix", "Only keys or names that start with this text.");
    public static readonly ApiParameter Start = new("start", "The first key of the range.");
    public static readonly ApiParameter End = new("end", "The end of the range, exclusive.");
    public static readonly ApiParameter Cursor = new("cursor", "`next` of the previous response. The parameters that select the items must stay the same.");
    public static readonly ApiParameter Limit = new(
        "limit", "The most items of a page. Any page may be shorter.", Query, "'type':'integer','minimum':1,'maximum':1000,'default':100");

    public static readonly ApiParameter TimeToLive = new(
        "ttl",
        "How long the record lives, such as `30s`, or `never`. The default is that of the keyspace.",
        Query,
        "'type':'string','pattern':'^([0-9]+(ms|s|m|h|d)|never)$'");
    public static readonly ApiParameter AttachedLease = new("lease", "Attaches the record to a lease. A put without it detaches it.", Query, LeaseSchema)
    {
        Problems = [ProblemTypes.LeaseEnded, ProblemTypes.LeaseLimit],
    };
    public static readonly ApiParameter HeldLocks = new("lock", "Up to 16 lock tokens, separated by commas. The request succeeds only while all are held.")
    {
        Problems = [ProblemTypes.LockLost],
    };

    public static readonly ApiParameter Prefer = new(
        Preferences.HeaderName, "`return=minimal` saves a round trip under a lock or condition of another bucket. The revision is then 0.", Header);

    /// <summary>The parameters that choose which state a read shows.</summary>
    public static readonly ApiParameter[] ReadOptions =
    [
        new(
            "consistency",
            "`bounded` sees every write older than `max-stale`. `eventual` needs no leader or majority. `uncommitted` also shows writes that may never commit.",
            Query,
            "'type':'string','enum':['linearizable','bounded','eventual','uncommitted'],'default':'linearizable'"),
        new("max-stale", "How old a bounded read may be: 1ms to 24h.", Query, "'type':'string','pattern':'^[0-9]+(ms|s|m|h|d)$','default':'5s'"),
        new("after", $"`{HeaderNames.Position}` of earlier responses, separated by commas. The read sees at least what those requests saw or wrote."),
        ApiParameter.Number("revision", "Reads the state at this revision. All keys must share a bucket.", 1) with { Problems = [ProblemTypes.Compacted] },
        new(HeaderNames.AppliedIndex, "For a read that is not linearizable: the log index that the replica had applied.", ResponseHeader, Integer),
    ];

    public static readonly ApiParameter DocumentVersion = new(
        "version", "The `$version` that the caller writes. A newer document is refused unless its `$compatibleWith` allows that version.", Query,
        "'type':'integer','minimum':1");

    public static readonly ApiParameter[] ReadLevels = [.. ReadOptions.Where(static option => option.In == Query && option.Name != "revision")];

    public static readonly ApiParameter[] Preconditions =
    [
        new("If-Match", "`*` or a list of entity tags (RFC 9110). Weak tags never match. On a write, `\"0\"` requires that there is no record.", Header)
        {
            Problems = [ProblemTypes.PreconditionFailed],
        },
        new("If-None-Match", "`*` or a list of entity tags (RFC 9110). The comparison is weak: `W/\"1\"` matches revision 1.", Header),
    ];

    /// <summary>The headers that make a write safe to retry.</summary>
    public static readonly ApiParameter[] Idempotency =
    [
        new(HeaderNames.IdempotencyKey, "1 to 64 characters. A retry gets the first response.", Header, "'type':'string','pattern':'^[ -~]{1,66}$'")
        {
            Problems = [ProblemTypes.RequestExpired, ProblemTypes.IdempotencyMismatch, ProblemTypes.OutcomeUnknown],
        },
        new(
            HeaderNames.Session,
            "In place of `Idempotency-Key`: the session, the sequence number of the request, and the number up to which all responses have arrived.",
            Header,
            "'type':'string','pattern':'^[0-9a-f]{32}:[1-9][0-9]*:[0-9]+$'"),
    ];

    public static readonly ApiParameter Deadline = new(
        HeaderNames.Timeout, "The deadline in milliseconds.", Header, "'type':'integer','minimum':1,'maximum':60000,'default':5000");

    public static readonly ApiParameter RequestIdHeader = new(HeaderNames.RequestId, "The id of the request, for logs and outcome queries.", ResponseHeader);
    public static readonly ApiParameter BucketHeader = new(HeaderNames.Bucket, "The bucket of the request's keys.", ResponseHeader, Integer);
    public static readonly ApiParameter PositionHeader = new(HeaderNames.Position, "The position token. Pass it to reads as `after`.", ResponseHeader);
    public static readonly ApiParameter ETag = new("ETag", "The revision, in double quotes.", ResponseHeader);
    public static readonly ApiParameter Allow = new("Allow", "The methods of the path.", ResponseHeader);
    public static readonly ApiParameter Challenge = new("WWW-Authenticate", "The scheme `Bearer` (RFC 6750).", ResponseHeader);
    public static readonly ApiParameter RetryAfter = new("Retry-After", "The seconds to wait before a retry.", ResponseHeader, Integer);

    /// <summary>The headers that come with a value.</summary>
    public static readonly ApiParameter[] RecordHeaders =
    [
        new(HeaderNames.Expires, "When the record expires, if it does.", ResponseHeader, "'type':'string','format':'date-time'"),
        new(HeaderNames.Lease, "The lease of the record, if it has one.", ResponseHeader, LeaseSchema),
        new(HeaderNames.Flags, "The flags of the record, unless they are 0.", ResponseHeader, Integer),
    ];
}
