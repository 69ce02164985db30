using System.Collections.Concurrent;

namespace OrleansStore.Client;

/// <summary>Keeps one view of a store for each keyspace. Safe for concurrent use.</summary>
/// <remarks>
/// Each view opens write sessions, which buckets remember for minutes. Without this cache, a program that calls <see cref="IStore.InKeyspace"/> for
/// every request would open a session for every write.
/// </remarks>
/// <typeparam name="TStore">The type of the views.</typeparam>
internal sealed class KeyspaceViews<TStore>
    where TStore : class, IStore
{
    // Four times as many keyspaces as a store can have. Names that come from user input must not fill the memory.
    private const int MaxViews = 1024;

    private readonly ConcurrentDictionary<string, TStore> _views = new(StringComparer.Ordinal);

    public TStore GetOrCreate(string name, Func<string, TStore> create)
    {
        if (_views.TryGetValue(name, out var view))
        {
            return view;
        }

        if (_views.Count >= MaxViews)
        {
            // Views hold no resources, and those that are in use keep working.
            _views.Clear();
        }

        return _views.GetOrAdd(name, create);
    }
}
