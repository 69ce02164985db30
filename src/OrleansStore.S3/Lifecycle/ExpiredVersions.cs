namespace OrleansStore.S3.Lifecycle;

/// <summary>Finds the old versions and the lone delete markers that a rule ends, in the successive pages of one list of versions.</summary>
internal sealed class ExpiredVersions(LifecycleRule rule, DateTimeOffset now)
{
    private StoreFileInfo? _previous;
    private int _newer;

    public List<StoreFileInfo> Select(FilePage page)
    {
        List<StoreFileInfo> expired = [];
        foreach (var version in page.Items)
        {
            if (_previous is null || _previous.Path != version.Path)
            {
                EndPath(expired);
            }
            else if (!version.Version.IsLatest && rule.HasExpired(version, _previous, _newer++, now)
                && !version.Version.IsProtected(new(now.ToUnixTimeMilliseconds()), bypassesGovernance: false))
            {
                expired.Add(version);
            }

            _previous = version;
        }

        if (page.Next is null)
        {
            EndPath(expired);
        }

        return expired;
    }

    // The oldest version of a path is also its latest if it is the only one.
    private void EndPath(List<StoreFileInfo> expired)
    {
        if (_previous is { Version: { IsLatest: true, Number.IsMarker: true } } && rule.HasExpiredAlone(_previous, now))
        {
            expired.Add(_previous);
        }

        _newer = 0;
    }
}
