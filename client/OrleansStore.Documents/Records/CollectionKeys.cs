using System.Text;
using OrleansStore.Names;
using OrleansStore.Indexes;

namespace OrleansStore.Documents.Records;

/// <summary>The keys of the documents of a collection. This is a stored format, which infra/docs/guides/documents.md describes.</summary>
internal sealed class CollectionKeys(string name)
{
    public string Name => name;

    public string Documents { get; } = LayerName.ToPrefix(name) + "doc/";

    /// <summary>Returns the id in the key of a document, which may have the prefix of a namespace.</summary>
    public static string IdOf(StoreKey document) => KeyText.Decode(Encoding.UTF8.GetString(CollectionName.IdOf(document).Span));

    public StoreKey Document(string id) => StoreKey.FromText(Documents + LayerName.EncodeId(id));
}
