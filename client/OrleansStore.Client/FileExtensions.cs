using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client;

/// <summary>Gives access to the files of a store.</summary>
public static class FileExtensions
{
    /// <param name="store">A store of this library, or a view of one.</param>
    extension(IStore store)
    {
        /// <summary>The files of the store. The keyspace, namespace, session and locks of a view apply to them as they do to records.</summary>
        /// <exception cref="NotSupportedException">The store, or the store behind the view, is not one of this library.</exception>
        public StoreFiles Files => new(FileScope.Of(store));
    }
}
