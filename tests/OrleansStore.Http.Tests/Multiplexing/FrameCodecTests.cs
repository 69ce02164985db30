using System.IO.Pipelines;
using OrleansStore.Contract.Multiplexing;

namespace OrleansStore.Http.Tests.Multiplexing;

[Trait("Category", "Property")]
public sealed class FrameCodecTests
{
    [Fact]
    public async Task Request_HasItsGoldenBytes()
    {
        var (buffer, stream) = (new byte[MessageHead.MaxBytes], new MemoryStream());
        var length = WriteHead(buffer, "PUT", "/k", [("If-Match", "*"), ("X", "y")]);
        var writer = new FrameWriter(stream, failure => Assert.Fail(failure.Message));

        writer.Append(FrameKind.Request, 258, buffer.AsSpan(0, length), "v"u8);
        writer.Flush(isAlone: true);
        await writer.WhenWritten();

        Assert.Equal("12000000" + "02" + "02010000" + "0202002F6B" + "0A01002A" + "FF010058010079" + "00" + "76", Convert.ToHexString(stream.ToArray()));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Frames_OfConcurrentWriters_ArriveWholeAndInOrder_HoweverTheBytesAreSplit(ulong seed)
    {
        var random = new SplitMix64(seed);
        var sent = Enumerable.Range(0, 4).Select(_ => Enumerable.Range(0, 50).Select(_ => Bytes(random, PayloadLength(random))).ToList()).ToList();
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 4096, resumeWriterThreshold: 1024, useSynchronizationContext: false));
        var writer = new FrameWriter(pipe.Writer.AsStream(), failure => Assert.Fail(failure.Message));
        var reader = new FrameReader(new SplittingStream(pipe.Reader.AsStream(), random));
        var received = sent.Select(_ => new List<byte[]>()).ToList();

        Parallel.For(0, sent.Count, id => sent[id].ForEach(payload =>
        {
            writer.Append(FrameKind.Part, (uint)id, payload.AsSpan(0, payload.Length / 2), payload.AsSpan(payload.Length / 2));
            writer.Flush(isAlone: payload.Length % 2 == 0);
        }));
        var written = writer.WhenWritten().ContinueWith(_ => pipe.Writer.Complete(), TaskScheduler.Default);
        while (reader.Advance(await reader.FillAsync(CancellationToken.None)))
        {
            while (reader.TryRead(out var frame))
            {
                received[(int)frame.Id].Add(frame.Payload.ToArray());
            }
        }

        await written;
        Assert.True(sent.Zip(received).All(each => each.First.Select(Convert.ToBase64String).SequenceEqual(each.Second.Select(Convert.ToBase64String))));
        Assert.Equal(0, writer.Backlog);
    }

    [Fact]
    public async Task Frames_ThatAreAddedDuringAWrite_ShareTheNextOne()
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        var writer = new FrameWriter(pipe.Writer.AsStream(), failure => Assert.Fail(failure.Message));
        for (var id = 0u; id < 100; id++)
        {
            writer.Append(FrameKind.Cancel, id);
            writer.Flush(isAlone: true);
        }

        var written = writer.WhenWritten();
        Assert.False(written.IsCompleted);
        await pipe.Reader.AsStream().ReadExactlyAsync(new byte[100 * Frame.PrefixBytes]);
        await written;

        Assert.Equal(2, writer.Writes);
    }

    [Fact]
    public void Head_ReadsBackAsWritten_AndNoDamageCausesAnotherException()
    {
        var (random, buffer) = (new SplitMix64(7), new byte[MessageHead.MaxBytes]);
        for (var round = 0; round < 1000; round++)
        {
            var (method, target) = (MessageHead.Methods[random.Next(MessageHead.Methods.Length)], Text(random));
            List<(string, string)> headers =
            [
                .. Enumerable.Range(0, random.Next(6))
                    .Select(_ => (random.Next(2) == 0 ? MessageHead.Names[random.Next(MessageHead.Names.Length)] : $"x{Text(random)}", Text(random))),
            ];
            var length = WriteHead(buffer, method, target, headers);
            var body = Bytes(random, random.Next(20));
            byte[] payload = [.. buffer.AsSpan(0, length), .. body];

            Assert.Equal(Describe(method, target, headers, body), Read(payload));
            Assert.Equal(-1, WriteHead(new byte[random.Next(length)], method, target, headers));
            Assert.Throws<InvalidDataException>(() => Read(payload[..random.Next(length)]));
            payload[random.Next(length)] = (byte)random.Next(256);
            Assert.True(Record.Exception(() => Read(payload)) is null or InvalidDataException, $"round {round}");
        }
    }

    [Theory]
    [InlineData("HEAD", "/a")]
    [InlineData("GET", "/é")]
    [InlineData("GET", "/a\r\nb")]
    public void Head_IsRefused_IfItWouldNotReadBack(string method, string target) => Assert.Equal(-1, WriteHead(new byte[100], method, target, []));

    [Theory]
    [InlineData("010001000201000000")]
    [InlineData("FFFFFFFF0201000000")]
    [InlineData("000000000001000000")]
    [InlineData("000000000801000000")]
    public void Frame_IsRefused_BeforeItsPayloadArrives_IfItsLengthOrKindIsInvalid(string prefix) =>
        Assert.Throws<InvalidDataException>(() => Frame.TryRead(Convert.FromHexString(prefix), out _));

    /// <summary>Returns the length of the head, or -1 if it cannot be written.</summary>
    internal static int WriteHead(Span<byte> buffer, string method, string target, List<(string, string)> headers)
    {
        var head = new HeadWriter(buffer);
        head.WriteRequestLine(method, target);
        foreach (var (name, value) in headers)
        {
            head.WriteHeader(name, value);
        }

        return head.TryFinish(out var length) ? length : -1;
    }

    private static string Read(byte[] payload)
    {
        var head = new HeadReader(payload);
        var (method, target) = head.ReadRequestLine();
        List<(string, string)> headers = [];
        while (head.TryReadHeader(out var name, out var value))
        {
            headers.Add((name, value));
        }

        return Describe(method, target, headers, head.Body.ToArray());
    }

    private static string Describe(string method, string target, List<(string, string)> headers, byte[] body) =>
        $"{method}\n{target}\n{string.Join('\n', headers)}\n{Convert.ToHexString(body)}";

    private static int PayloadLength(SplitMix64 random) =>
        random.Next(20) switch { 0 => Frame.MaxPayloadBytes, 1 => 0, 2 => random.Next(Frame.MaxPayloadBytes), _ => random.Next(500) };

    private static byte[] Bytes(SplitMix64 random, int count)
    {
        var bytes = new byte[count];
        new Random(random.Next(int.MaxValue)).NextBytes(bytes);
        return bytes;
    }

    private static string Text(SplitMix64 random) => string.Concat(Enumerable.Range(0, random.Next(40)).Select(_ => (char)(' ' + random.Next(95))));

    private sealed class SplittingStream(Stream source, SplitMix64 random) : MemoryStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            source.ReadAsync(buffer[..Math.Min(buffer.Length, 1 + random.Next(random.Next(2) == 0 ? 12 : 40_000))], cancellationToken);
    }
}
