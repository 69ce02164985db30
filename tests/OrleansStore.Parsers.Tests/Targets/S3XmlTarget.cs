using Microsoft.AspNetCore.Http;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Uploads;
using OrleansStore.S3.Xml;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The input is a document. Its text is also written back, as the response to a deletion repeats the keys.</summary>
internal sealed class S3XmlTarget : FuzzTarget
{
    protected override byte[][] CreateSeeds() => Utf8(
        """<?xml version="1.0" encoding="UTF-8"?><Delete xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Object><Key>a&#1;&amp;</Key></Object></Delete>""",
        """<s:Delete xmlns:s="s" xml:space="preserve"> <!-- c --><?p i?><Object><Key><![CDATA[<é>]]>&#x1F600;</Key></Object><Quiet/></s:Delete>""",
        "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>a</ETag></Part>"
        + "<Part><PartNumber>2</PartNumber><ETag>&quot;b&quot;</ETag></Part></CompleteMultipartUpload>");

    protected override async Task ParseAsync(byte[] input)
    {
        var isCompletion = input.AsSpan().StartsWith("<C"u8);
        var document = await S3Xml.ReadAsync(new MemoryStream(input), isCompletion ? "CompleteMultipartUpload" : "Delete", CancellationToken.None);
        _ = S3Xml.Write(S3Xml.Element("Key", document?.Value));
        if (isCompletion)
        {
            _ = new Completion(document, new HeaderDictionary());
        }
    }

    protected override bool IsRefusal(Exception failure) => failure is S3Exception { Error.Status: < 500 };
}
