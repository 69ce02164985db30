using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.Files.Names;
using OrleansStore.S3.Bodies;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Xml;
using static OrleansStore.S3.Xml.S3Xml;

namespace OrleansStore.S3.Acls;

/// <summary>The two ACLs of buckets and objects. The stored form of one is <see cref="PublicRead"/>, and that of the private one is null.</summary>
internal static class CannedAcl
{
    /// <summary>The header of a request, and the name under which the ACL is stored.</summary>
    public const string Header = PublicAcl.Header;
    public const string PublicRead = PublicAcl.PublicRead;

    private const string Root = "AccessControlPolicy";
    private const string Everyone = "http://acs.amazonaws.com/groups/global/AllUsers";

    private static readonly XNamespace Schema = "http://www.w3.org/2001/XMLSchema-instance";

    public static string? Of(IHeaderDictionary headers) => headers[Header] == PublicRead ? PublicRead : null;

    public static bool IsPublic(IReadOnlyDictionary<string, string> stored) => stored.GetValueOrDefault(Header) == PublicRead;

    /// <summary>Reads the ACL that a request sets, from its header or from an equivalent list of grants.</summary>
    public static async Task<string?> ReadAsync(S3Exchange exchange)
    {
        var document = await exchange.ReadXmlAsync(Root, BodyClaims.Read(exchange.Headers));
        if (string.IsNullOrEmpty(exchange.Headers[Header]) == (document is null))
        {
            throw S3Error.InvalidRequest.With($"The request needs either the header {Header} or an {Root}.");
        }

        if (document is null)
        {
            return Of(exchange.Headers);
        }

        var list = document.WithOnly("Owner", "AccessControlList").One("AccessControlList") ?? throw document.Lacks("AccessControlList");
        var grants = list.WithOnly("Grant").Elements()
            .Select(static grant => (grant.One("Grantee")?.OneText("ID"), grant.One("Grantee")?.OneText("URI"), grant.OneText("Permission"))).ToHashSet();
        var (owner, isPublic) = (exchange.Owner().Text("ID"), grants.Remove((null, Everyone, "READ")));
        if (!grants.SetEquals([(owner, null, "FULL_CONTROL")]) || (document.One("Owner")?.OneText("ID") ?? owner) != owner)
        {
            throw S3Error.NotImplemented.With("An ACL must grant FULL_CONTROL to the caller, and may grant READ to AllUsers. Use roles for other rights.");
        }

        if (isPublic)
        {
            exchange.RequirePublishable();
        }

        return isPublic ? PublicRead : null;
    }

    public static XElement Describe(S3Exchange exchange, IReadOnlyDictionary<string, string> stored) => Element(
        Root,
        exchange.Owner(),
        Element(
            "AccessControlList",
            IsPublic(stored) ? Grant(Element("Grantee", Element("URI", Everyone)), "Group", "READ") : null,
            Grant(exchange.Owner("Grantee"), "CanonicalUser", "FULL_CONTROL")));

    private static XElement Grant(XElement grantee, string type, string permission)
    {
        grantee.Add(new XAttribute(XNamespace.Xmlns + "xsi", Schema), new XAttribute(Schema + "type", type));
        return Element("Grant", grantee, Element("Permission", permission));
    }
}
