using OrleansStore.Client.Typed;

namespace OrleansStore.Client;

/// <summary>One change of one record with a typed value. Immutable.</summary>
/// <remarks>Values are deserialized on request, so a value of another type does not end the watch or hide later changes.</remarks>
/// <typeparam name="T">The type of the value.</typeparam>
public sealed class RecordChange<T>
{
    private readonly IValueSerializer<T> _serializer;

    internal RecordChange(RecordChange untyped, IValueSerializer<T> serializer) => (Untyped, _serializer) = (untyped, serializer);

    /// <summary>Whether the record was put, was deleted or expired.</summary>
    public RecordChangeKind Kind => Untyped.Kind;

    /// <summary>The key.</summary>
    public StoreKey Key => Untyped.Key;

    /// <summary>The revision of the change.</summary>
    public Revision Revision => Untyped.Revision;

    /// <summary>The change as the store sent it, with its values as bytes.</summary>
    public RecordChange Untyped { get; }

    /// <summary>Deserializes the record after the change. Returns null if it was deleted or has expired.</summary>
    /// <exception cref="FormatException">The value is not of this type.</exception>
    public StoreItem<T>? GetItem() => _serializer.Read(Untyped.Record);

    /// <summary>Deserializes the record before the change. Returns null if there was none, or without <see cref="WatchRequest.IncludePrevious"/>.</summary>
    /// <exception cref="FormatException">The value is not of this type.</exception>
    public StoreItem<T>? GetPrevious() => _serializer.Read(Untyped.Previous);
}
