using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Buckets;
using OrleansStore.S3.Cors;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Tags;
using OrleansStore.S3.Xml;

namespace OrleansStore.S3.Configuration;

/// <summary>Gets, puts and deletes a setting of a bucket that is an XML document.</summary>
/// <param name="name">Its name in the <see cref="BucketSettings"/>.</param>
/// <param name="root">The root element.</param>
/// <param name="missing">The error for a bucket without it.</param>
/// <param name="accept">Throws unless the server can obey all of a document. It may add defaults.</param>
internal class XmlSetting(string name, string root, S3Error missing, Action<S3Exchange, XElement> accept)
{
    public static readonly XmlSetting Cors = new(BucketSettings.Cors, "CORSConfiguration", S3Error.NoSuchCors, AcceptCors);

    public static readonly XmlSetting AccessBlock = new(
        BucketSettings.PublicAccessBlock, "PublicAccessBlockConfiguration", S3Error.NoSuchPublicAccessBlock,
        static (_, document) => PublicAccessBlock.Read(document));

    public static readonly XmlSetting Encryption =
        new(BucketSettings.Encryption, "ServerSideEncryptionConfiguration", S3Error.NoSuchEncryption, AcceptEncryption);

    public static readonly XmlSetting Tagging =
        new(BucketSettings.Tagging, TagSet.Root, S3Error.NoSuchTagSet, static (_, document) => TagSet.Read(document, TagSet.MaxOfBucket));

    public async Task GetAsync(S3Exchange exchange)
    {
        var settings = await BucketSettings.ReadAsync(exchange);
        var stored = settings.GetValueOrDefault(name) ?? throw missing.With($"The bucket '{exchange.Name.Bucket}' has no {root}.");

        // A restore can bring a setting to a store that cannot obey it, such as one without encryption.
        var document = ConfigurationXml.Parse(stored);
        accept(exchange, document);
        WriteHeaders(exchange, settings);
        await exchange.AnswerAsync(document);
    }

    public async Task PutAsync(S3Exchange exchange)
    {
        var document = await exchange.RequireXmlAsync(root);
        accept(exchange, document);
        CheckNew(document);
        await StoreAsync(exchange, ConfigurationXml.Format(document));
    }

    public async Task DeleteAsync(S3Exchange exchange)
    {
        await StoreAsync(exchange, document: null);
        exchange.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    protected virtual Task StoreAsync(S3Exchange exchange, string? document) => BucketSettings.WriteAsync(exchange, name, document);

    /// <summary>Makes the checks that apply to a new document, but not to one that is already stored.</summary>
    protected virtual void CheckNew(XElement document)
    {
    }

    /// <summary>Adds the headers that belong to the document in a response.</summary>
    protected virtual void WriteHeaders(S3Exchange exchange, IReadOnlyDictionary<string, string> settings)
    {
    }

    private static void AcceptCors(S3Exchange exchange, XElement document)
    {
        _ = CorsRule.ReadAll(document);
        if (!exchange.IsInDefaultKeyspace)
        {
            throw S3Error.NotImplemented.With("A preflight request has no key, so only buckets of the keyspace 'default' have CORS rules. Use --cors-origins.");
        }
    }

    private static void AcceptEncryption(S3Exchange exchange, XElement document)
    {
        const string Default = "ApplyServerSideEncryptionByDefault";

        // As in S3, a bucket key has no meaning for AES256.
        var rule = document.WithOnly("Rule").One("Rule")?.WithOnly(Default, "BucketKeyEnabled") ?? throw document.Lacks("Rule");
        var method = rule.One(Default)?.WithOnly("SSEAlgorithm", "KMSMasterKeyID") ?? throw rule.Lacks(Default);
        if (method.OneText("SSEAlgorithm") != StoreEncryption.Algorithm || !string.IsNullOrEmpty(method.OneText("KMSMasterKeyID"))
            || rule.OneText("BucketKeyEnabled") is not (null or "true" or "false"))
        {
            throw S3Error.NotImplemented.With($"This server implements only the SSEAlgorithm {StoreEncryption.Algorithm}, with its own keys.");
        }

        exchange.Encryption.Require();
    }
}
