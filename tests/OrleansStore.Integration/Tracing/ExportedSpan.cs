using Google.Protobuf;

namespace OrleansStore.Integration.Tracing;

/// <summary>A span of an OTLP message, with its text attributes and those of its resource. The field numbers are those of <c>trace.proto</c>.</summary>
internal sealed record ExportedSpan(string TraceId, string Id, string ParentId, string Name, Dictionary<string, string?> Attributes)
{
    public static IEnumerable<ExportedSpan> Parse(byte[] request) =>
        from resourceSpans in Fields(ByteString.CopyFrom(request), 1)
        let resourceAttributes = Fields(resourceSpans, 1).SelectMany(resource => Fields(resource, 1))
        from scopeSpans in Fields(resourceSpans, 2)
        from span in Fields(scopeSpans, 2)
        select new ExportedSpan(
            Hex(span, 1), Hex(span, 2), Hex(span, 4), Text(span, 5)!,
            Fields(span, 9).Concat(resourceAttributes).ToDictionary(pair => Text(pair, 1)!, pair => Text(Fields(pair, 2).Single(), 1)));

    private static string Hex(ByteString message, int number) => Convert.ToHexStringLower((Fields(message, number).SingleOrDefault() ?? ByteString.Empty).Span);

    private static string? Text(ByteString message, int number) => Fields(message, number).SingleOrDefault()?.ToStringUtf8();

    private static IEnumerable<ByteString> Fields(ByteString message, int number)
    {
        using var input = message.CreateCodedInput();
        while (input.ReadTag() is not 0 and var tag)
        {
            if (tag == WireFormat.MakeTag(number, WireFormat.WireType.LengthDelimited))
            {
                yield return input.ReadBytes();
            }
            else
            {
                input.SkipLastField();
            }
        }
    }
}
