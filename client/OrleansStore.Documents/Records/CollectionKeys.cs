using OrleansStore.Documents.Names;

namespace OrleansStore.Documents.Records;

/// <summary>The keys of a collection. This is a stored format, which infra/docs/guides/documents.md describes.</summary>
internal sealed class CollectionKeys(string name)
{
    private readonly string _prefix = LayerName.ToPrefix(name);

    public string Name => name;

    public StoreKey Schema => StoreKey.FromText(_prefix + "schema");

    public StoreKey Build => StoreKey.FromText(_prefix + "build");

    public string Documents => _prefix + "doc/";

    public string Entries => _prefix + "index/";

    public StoreKey Document(string id) => StoreKey.FromText(Documents + LayerName.EncodeId(id));

    /// <summary>Returns the key of the document that an entry names; null if its value is no id.</summary>
    public StoreKey? FindDocument(string id) => id.Length is > 0 and <= LayerName.MaxIdBytes && KeyText.Encode(id) is var encoded
        && LayerName.CountBytes(encoded) <= LayerName.MaxIdBytes ? StoreKey.FromText(Documents + encoded) : null;

    public string IdOf(StoreKey document) => KeyText.Decode(document.GetText()[Documents.Length..]);

    public string EntriesOf(string index) => $"{Entries}{index}/";
}
