namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>Converts between <see cref="ScanRequest"/> and its form in messages.</summary>
[RegisterConverter]
internal sealed class ScanRequestConverter : IConverter<ScanRequest, ScanRequestSurrogate>
{
    public ScanRequest ConvertFromSurrogate(in ScanRequestSurrogate surrogate) =>
        new(
            new NamespaceId(surrogate.Namespace),
            surrogate.Prefix,
            surrogate.Start,
            surrogate.End,
            surrogate.Limit,
            surrogate.MaxBytes,
            surrogate.IncludeValues,
            surrogate.Consistency)
        {
            Moment = surrogate is { AllowsGaps: true, Time: { } since } ? ReadMoment.KnownDeletedSince(since)
                : surrogate.Time is { } time ? (surrogate.ShowsDeleted ? ReadMoment.DeletedSince(time) : ReadMoment.At(time))
                : surrogate.Revision != 0 ? ReadMoment.At(new Revision(surrogate.Revision))
                : default,
            IsDescending = surrogate.IsDescending,
        };

    public ScanRequestSurrogate ConvertToSurrogate(in ScanRequest value) => new()
    {
        Namespace = value.Namespace.Value,
        Prefix = value.Prefix.AsArray(),
        Start = value.Start.AsArray(),
        End = value.End.AsArray(),
        Limit = value.Limit,
        MaxBytes = value.MaxBytes,
        IncludeValues = value.IncludeValues,
        Consistency = value.Consistency,
        Revision = value.Moment.Revision.Value,
        Time = value.Moment.Time,
        ShowsDeleted = value.Moment.ShowsDeleted,
        AllowsGaps = value.Moment.AllowsGaps,
        IsDescending = value.IsDescending,
    };
}
