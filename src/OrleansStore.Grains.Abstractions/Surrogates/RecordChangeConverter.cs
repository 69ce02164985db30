namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>Converts between <see cref="RecordChange"/> and its form in messages.</summary>
[RegisterConverter]
internal sealed class RecordChangeConverter : IConverter<RecordChange, RecordChangeSurrogate>
{
    public RecordChange ConvertFromSurrogate(in RecordChangeSurrogate surrogate) =>
        new(surrogate.Kind, surrogate.Key, new Revision(surrogate.Revision), surrogate.Record)
        {
            Previous = surrogate.Previous,
            LacksPrevious = surrogate.LacksPrevious
        };

    public RecordChangeSurrogate ConvertToSurrogate(in RecordChange value) =>
        new()
        {
            Kind = value.Kind,
            Key = value.Key,
            Revision = value.Revision.Value,
            Record = value.Record,
            Previous = value.Previous,
            LacksPrevious = value.LacksPrevious
        };
}
