namespace OrleansStore.Service.Access.Audit;

/// <summary>Sums up the requests that mode <see cref="AccessMode.On"/> would refuse, by user, right, keyspace and the first segment of the key.</summary>
/// <remarks>
/// Beyond <see cref="MaxGroups"/>, requests are grouped without regard to their keys, so that a caller with many prefixes hides no other caller. Safe for
/// concurrent use.
/// </remarks>
internal sealed class RefusalSummary(TimeProvider time)
{
    public const int MaxGroups = 500;
    public const int MaxCoarseGroups = 500;

    private readonly Lock _lock = new();
    private readonly Dictionary<GroupKey, RefusalGroup> _groups = [];
    private WallTime _since = NowOf(time);
    private long _omitted;
    private volatile int _resets;

    /// <summary>How often the summary was emptied. Requests that are still running report themselves again when it changes.</summary>
    public int Resets => _resets;

    public void Add(AuditEvent refusal)
    {
        var key = refusal.Key is { } bytes ? AuditText.Of(bytes.Span) : null;
        var added = new RefusalGroup(
            AuditText.Of(refusal.User), refusal.Right, AuditText.Of(refusal.Keyspace), key, 1, refusal.Operation, AuditText.Of(refusal.Detail), NowOf(time));
        var fine = new GroupKey(added.User, added.Right, added.Keyspace, key is null ? null : FirstSegmentOf(key));
        lock (_lock)
        {
            if (!TryAdd(fine, added, MaxGroups) && !TryAdd(fine with { Segment = null }, added, MaxGroups + MaxCoarseGroups))
            {
                _omitted++;
            }
        }
    }

    /// <param name="resets">Whether to start a new summary. No request is lost between the two.</param>
    public RefusalReport Read(bool resets)
    {
        lock (_lock)
        {
            var groups = _groups.Values.OrderByDescending(static group => group.Count)
                .ThenBy(static group => group.User, StringComparer.Ordinal).ThenBy(static group => group.Prefix, StringComparer.Ordinal);
            var report = new RefusalReport(_since, [.. groups], _omitted);
            if (resets)
            {
                _groups.Clear();
                _resets++;
                (_since, _omitted) = (NowOf(time), 0);
            }

            return report;
        }
    }

    private static WallTime NowOf(TimeProvider time) => new(time.GetUtcNow().ToUnixTimeMilliseconds());

    // A leading separator, as in /registry/pods, does not end a segment. Keys without a separator share one group.
    private static string FirstSegmentOf(string key) => key.Length > 1 && key.IndexOfAny(['/', ':'], 1) is >= 0 and var end ? key[..end] : string.Empty;

    private bool TryAdd(GroupKey key, RefusalGroup added, int maxGroups)
    {
        if (!_groups.TryGetValue(key, out var group))
        {
            return _groups.Count < maxGroups && _groups.TryAdd(key, added);
        }

        var prefix = group.Prefix is null || added.Prefix is null ? group.Prefix ?? added.Prefix : AuditText.CommonPrefix(group.Prefix, added.Prefix);
        _groups[key] = added with { Prefix = prefix, Count = group.Count + 1 };
        return true;
    }

    private readonly record struct GroupKey(string? User, string? Right, string? Keyspace, string? Segment);
}
