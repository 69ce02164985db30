using System.Text;
using OrleansStore.Names;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Records;

/// <summary>The keys of the documents of a collection.</summary>
internal sealed class CollectionKeys(string name)
{
    private readonly byte[] _name = Encoding.UTF8.GetBytes(name);

    public string Name => name;

    public string Documents { get; } = LayerName.ToPrefix(name) + "doc/";

    /// <summary>Returns the key at which a new document is stored.</summary>
    /// <exception cref="ArgumentException">No document can have this id.</exception>
    public StoreKey Document(string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        try
        {
            return DocumentIds.KeyOf(_name, id);
        }
        catch (StoreException invalid)
        {
            throw new ArgumentException(invalid.Message, nameof(id), invalid);
        }
    }
}
