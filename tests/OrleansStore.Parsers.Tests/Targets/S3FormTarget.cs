using OrleansStore.S3.Bodies;
using OrleansStore.S3.Signatures;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The input is a form, which the server reads up to its file before it knows the caller.</summary>
internal sealed class S3FormTarget : S3RequestTarget
{
    protected override byte[][] CreateSeeds() => Utf8(
        Part("key", "${filename}") + Part("policy", "e30=") + Part("x-amz-algorithm", SignatureV4.Algorithm) + Part("x-amz-credential", $"id/{Scope}")
        + Part("x-amz-date", Stamp) + Part("x-amz-signature", "00") + Part("\"file\"; filename=\"é.txt\"", "bytes") + "--b--\r\n");

    protected override async Task ParseAsync(byte[] input)
    {
        var request = CreateRequest(["Content-Type:multipart/form-data; boundary=b"]);
        request.Body = new MemoryStream(input);
        _ = FormSignature.Read((await PostedForm.ReadAsync(request, TimeProvider.System)).Fields);
    }

    private static string Part(string name, string value) => $"--b\r\nContent-Disposition: form-data; name={name}\r\n\r\n{value}\r\n";
}
