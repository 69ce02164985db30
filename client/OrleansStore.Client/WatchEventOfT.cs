using System.Collections.Immutable;

namespace OrleansStore.Client;

/// <summary>One event of a watch with typed values. Immutable.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed class WatchEvent<T>
{
    internal WatchEvent(WatchEvent untyped, IValueSerializer<T> serializer)
    {
        Untyped = untyped;
        Changes = [.. (untyped.Changes?.Changes ?? []).Select(change => new RecordChange<T>(change, serializer))];
    }

    /// <summary>The kind of event.</summary>
    public WatchEventKind Kind => Untyped.Kind;

    /// <inheritdoc cref="WatchEvent.Token"/>
    public string? Token => Untyped.Token;

    /// <summary>The changes of one revision, in order. Empty unless the kind is <see cref="WatchEventKind.Change"/>.</summary>
    public ImmutableArray<RecordChange<T>> Changes { get; }

    /// <summary>The event as the store sent it, with its bucket and time.</summary>
    public WatchEvent Untyped { get; }
}
