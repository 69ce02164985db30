namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>Converts between <see cref="WatchRequest"/> and its form in messages.</summary>
[RegisterConverter]
internal sealed class WatchRequestConverter : IConverter<WatchRequest, WatchRequestSurrogate>
{
    public WatchRequest ConvertFromSurrogate(in WatchRequestSurrogate surrogate) =>
        WatchRequest.ForRange(new NamespaceId(surrogate.Namespace), surrogate.Prefix, surrogate.Start, surrogate.End) with
        {
            From = surrogate.From,
            Initial = surrogate.Initial,
            IncludeValues = surrogate.IncludeValues,
            IncludePrevious = surrogate.IncludePrevious,
        };

    public WatchRequestSurrogate ConvertToSurrogate(in WatchRequest value) => new()
    {
        Namespace = value.Range.Namespace.Value,
        Prefix = value.Prefix.AsArray(),
        Start = value.Range.Start.AsArray(),
        End = value.Range.End.AsArray(),
        From = RevisionToken.StartOf(value),
        Initial = value.Initial,
        IncludeValues = value.IncludeValues,
        IncludePrevious = value.IncludePrevious,
    };
}
