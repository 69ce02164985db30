using System.Text;
using System.Xml;
using System.Xml.Linq;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Xml;

/// <summary>Builds the tree of a request's document within fixed limits. It keeps only the local names of elements, and their text.</summary>
internal static class RequestXml
{
    // A tree takes far more memory than its text, and the framework walks it recursively.
    private const int MaxDepth = 8;
    private const int MaxNodes = 250_000;

    /// <exception cref="XmlException">The bytes are not well-formed XML without a DTD.</exception>
    /// <exception cref="S3Exception">The document exceeds a limit, or has text that is not Unicode.</exception>
    public static XElement Load(Stream bytes)
    {
        // A namespace keeps all its names for as long as it lives. In a shared one, the names that clients invent would never be collected.
        XNamespace own = $"urn:uuid:{Guid.NewGuid()}";
        var names = new LimitedNames();
        using var reader = XmlReader.Create(bytes, new() { DtdProcessing = DtdProcessing.Prohibit, CheckCharacters = false, NameTable = names });
        var open = new XElement[MaxDepth + 1];
        for (var nodes = 0; reader.Read(); nodes += 1 + reader.AttributeCount)
        {
            names.BeginNode();
            Check(reader, nodes);
            XNode? node = reader.NodeType switch
            {
                XmlNodeType.Element => open[reader.Depth] = new XElement(own + reader.LocalName),
                XmlNodeType.Text or XmlNodeType.CDATA or XmlNodeType.Whitespace or XmlNodeType.SignificantWhitespace => new XText(reader.Value),
                _ => null,
            };
            if (reader.Depth > 0)
            {
                open[reader.Depth - 1].Add(node);
            }
        }

        return open[0];
    }

    private static void Check(XmlReader reader, int nodes)
    {
        if (reader.Depth > MaxDepth || reader.AttributeCount > MaxDepth || nodes > MaxNodes)
        {
            throw TooComplex();
        }

        if (reader.Value.Any(char.IsSurrogate) && Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(reader.Value)) != reader.Value)
        {
            throw S3Error.MalformedXml.With("The XML has a character reference to half of a surrogate pair.");
        }
    }

    private static S3Exception TooComplex() =>
        S3Error.MalformedXml.With($"The XML has more than {MaxNodes} nodes, or more than {MaxDepth} levels or attributes of an element.");

    // The reader stores all attributes of an element before it reports their number. Only its name table can stop it earlier.
    private sealed class LimitedNames : NameTable
    {
        private const int MaxNamesPerNode = 100;

        private int _count;

        public void BeginNode() => _count = 0;

        public override string Add(char[] key, int start, int len) => ++_count > MaxNamesPerNode ? throw TooComplex() : base.Add(key, start, len);
    }
}
