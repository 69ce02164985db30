namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>Converts between <see cref="WatchEvent"/> and its form in messages.</summary>
[RegisterConverter]
internal sealed class WatchEventConverter : IConverter<WatchEvent, WatchEventSurrogate>
{
    public WatchEvent ConvertFromSurrogate(in WatchEventSurrogate surrogate) => new(surrogate.Kind)
    {
        Token = surrogate.Token,
        Bucket = surrogate.Bucket,
        Changes = surrogate.Kind == WatchEventKind.Change
            ? new RevisionChanges(new Revision(surrogate.Revision), new WallTime(surrogate.Time), surrogate.Changes)
            : null,
        Oldest = new Revision(surrogate.Oldest),
        Detail = surrogate.Detail,
    };

    public WatchEventSurrogate ConvertToSurrogate(in WatchEvent value) => new()
    {
        Kind = value.Kind,
        Token = value.Token,
        Bucket = value.Bucket,
        Revision = value.Changes?.Revision.Value ?? 0,
        Time = value.Changes?.Time.UnixMilliseconds ?? 0,
        Changes = value.Changes?.Changes ?? [],
        Oldest = value.Oldest.Value,
        Detail = value.Detail,
    };
}
