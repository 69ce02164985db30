using System.Text;
using System.Xml;
using System.Xml.Linq;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Xml;

/// <summary>Reads and writes the XML documents of S3.</summary>
internal static class S3Xml
{
    /// <summary>The limit of a request's document. It fits 10,000 parts with their checksums, or 1,000 long keys.</summary>
    public const int MaxDocumentBytes = 4 * 1024 * 1024;

    // The buffer of a document, its tree, and a response that repeats it take this multiple of its length.
    private const int MemoryFactor = 8;

    private static readonly XNamespace Namespace = "http://s3.amazonaws.com/doc/2006-03-01/";

    // Keys may have control characters. Like S3, we write and accept them as character references, which XML 1.0 does not allow.
    private static readonly XmlWriterSettings Writing = new()
    {
        Encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
        OmitXmlDeclaration = true,
        CheckCharacters = false,
        NewLineHandling = NewLineHandling.Entitize,
    };

    public static ReadOnlyMemory<byte> Declaration { get; } = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"u8.ToArray();

    /// <summary>Creates an element in the namespace of S3. Null content is left out.</summary>
    public static XElement Element(string name, params object?[] content) => new(Namespace + name, content);

    /// <summary>Creates an element, unless its value is null.</summary>
    public static XElement? Optional(string name, object? value) => value is null ? null : Element(name, value);

    /// <summary>Creates the document of an error, which has no namespace.</summary>
    public static XElement Error(S3Exception failure, string? resource, string requestId) => new(
        "Error",
        new XElement("Code", failure.Error.Code),
        new XElement("Message", failure.Message),
        resource is null ? null : new XElement("Resource", resource),
        new XElement("RequestId", requestId));

    /// <summary>Returns the UTF-8 of a document, without the <see cref="Declaration"/>.</summary>
    public static ReadOnlyMemory<byte> Write(XElement document)
    {
        using var bytes = new MemoryStream();
        using (var writer = XmlWriter.Create(bytes, Writing))
        {
            document.WriteTo(writer);
        }

        return bytes.GetBuffer().AsMemory(0, (int)bytes.Length);
    }

    /// <summary>Reads a body to its end, and parses it. It reports its memory to <paramref name="reserve"/> as the bytes arrive.</summary>
    /// <returns>The root element; null if the body is empty.</returns>
    /// <exception cref="S3Exception">The body is too long, is not XML, or has another root element.</exception>
    public static async Task<XElement?> ReadAsync(Stream body, string root, CancellationToken cancellationToken, Action<long>? reserve = null)
    {
        using var bytes = new MemoryStream();
        var buffer = new byte[4096];
        while (await body.ReadAsync(buffer, cancellationToken) is var count and > 0)
        {
            if (bytes.Length + count > MaxDocumentBytes)
            {
                throw S3Error.MaxMessageLengthExceeded.With($"The XML of the request has more than {MaxDocumentBytes} bytes.");
            }

            bytes.Write(buffer, 0, count);
            reserve?.Invoke(bytes.Capacity);
        }

        reserve?.Invoke(MemoryFactor * bytes.Length);
        return bytes.Length == 0 ? null : Parse(bytes, root);
    }

    /// <summary>Returns the children with a name. Clients differ in whether they use the namespace.</summary>
    public static IEnumerable<XElement> Children(this XElement parent, string name) => parent.Elements().Where(child => child.Name.LocalName == name);

    /// <summary>Returns the text of the first child with a name; null if there is none.</summary>
    public static string? Text(this XElement parent, string name) => parent.Children(name).FirstOrDefault()?.Value;

    private static XElement Parse(MemoryStream bytes, string root)
    {
        try
        {
            bytes.Position = 0;
            var document = RequestXml.Load(bytes);
            return document.Name.LocalName == root ? document : throw S3Error.MalformedXml.With($"The root element of the request must be {root}.");
        }
        catch (XmlException exception)
        {
            throw S3Error.MalformedXml.With(
                $"The body is not well-formed XML without a DTD. The mistake is in line {exception.LineNumber} at position {exception.LinePosition}.");
        }
    }
}
