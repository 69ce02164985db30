using System.Text;
using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.Repositories;
using OrleansStore.Client;

namespace OrleansStore.Extensions.DataProtection;

/// <summary>Keeps each key and revocation of a key ring in a record that never expires.</summary>
/// <remarks>A failed read throws. With an empty or partial list, the framework would create a new key and reject valid cookies.</remarks>
internal sealed class StoreXmlRepository(IStore store, string prefix) : IXmlRepository
{
    public IReadOnlyCollection<XElement> GetAllElements() => ReadAsync().GetAwaiter().GetResult();

    // The friendly name is not used, because it need not be unique.
    public void StoreElement(XElement element, string friendlyName)
    {
        var xml = Encoding.UTF8.GetBytes(element.ToString(SaveOptions.DisableFormatting));
        var put = Operation.Put(StoreKey.FromText($"{prefix}{Guid.NewGuid():N}"), xml, "application/xml", Expiry.Permanent);
        store.CommitAsync(Transaction.Of(put)).AsTask().GetAwaiter().GetResult();
    }

    private static XElement Parse(StoreItem item)
    {
        try
        {
            using var reader = XmlReader.Create(new MemoryStream(item.Value.ToArray()));
            return XElement.Load(reader);
        }
        catch (XmlException error)
        {
            throw new InvalidDataException($"Record '{item.Key}' of the key ring is not XML. Restore or delete it. {error.Message}", error);
        }
    }

    private async Task<List<XElement>> ReadAsync()
    {
        List<XElement> elements = [];
        await foreach (var item in store.ScanAsync(ScanOptions.OfPrefix(prefix)).ConfigureAwait(false))
        {
            elements.Add(Parse(item));
        }

        return elements;
    }
}
