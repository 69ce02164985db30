using System.Globalization;
using System.Text;
using System.Xml.Linq;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Xml;

/// <summary>Reads configurations strictly, and stores them. A filter that was skipped would make its rule apply to every object.</summary>
internal static class ConfigurationXml
{
    /// <summary>Returns the element if it has no text, and only children with these names.</summary>
    public static XElement WithOnly(this XElement parent, params string[] names) =>
        parent.Nodes().All(node => node is XElement child ? names.Contains(child.Name.LocalName) : string.IsNullOrWhiteSpace(((XText)node).Value))
            ? parent
            : throw S3Error.MalformedXml.With($"{parent.Name.LocalName} may contain only the elements {string.Join(", ", names)}.");

    /// <summary>Returns the only child with a name; null if there is none.</summary>
    public static XElement? One(this XElement parent, string name) => parent.Children(name).Skip(1).Any()
        ? throw S3Error.MalformedXml.With($"{parent.Name.LocalName} may contain only one {name}.")
        : parent.Children(name).FirstOrDefault();

    public static string? OneText(this XElement parent, string name) => parent.One(name) is { } child ? TextOf(child) : null;

    public static string[] Texts(this XElement parent, string name) => [.. parent.Children(name).Select(TextOf)];

    /// <summary>Returns a whole number in <c>[min, max]</c>; null if there is no child with the name.</summary>
    public static long? Number(this XElement parent, string name, long min, long max) =>
        parent.OneText(name) is not { } text ? null
        : long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max ? number
        : throw S3Error.InvalidArgument.With($"{name} must be a whole number from {min} to {max}.");

    public static S3Exception Lacks(this XElement parent, string name) => S3Error.MalformedXml.With($"{parent.Name.LocalName} needs the element {name}.");

    /// <summary>Returns the stored form of a document whose names have all been checked.</summary>
    public static string Format(XElement document) => Encoding.UTF8.GetString(S3Xml.Write(Normalize(document)).Span);

    /// <summary>Reads the result of <see cref="Format"/>.</summary>
    public static XElement Parse(string stored)
    {
        using var bytes = new MemoryStream(Encoding.UTF8.GetBytes(stored));
        return Normalize(RequestXml.Load(bytes));
    }

    private static XElement Normalize(XElement element) =>
        S3Xml.Element(element.Name.LocalName, element.HasElements ? element.Elements().Select(Normalize) : element.Value);

    private static string TextOf(XElement leaf) =>
        leaf.HasElements ? throw S3Error.MalformedXml.With($"{leaf.Name.LocalName} may contain only text.") : leaf.Value;
}
