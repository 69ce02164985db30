using Microsoft.AspNetCore.Http;
using OrleansStore.Contract.Multiplexing;
using OrleansStore.Http.Multiplexing;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The input is the bytes of a multiplexed connection, in either direction.</summary>
internal sealed class FramesTarget : FuzzTarget
{
    public static byte[] Encode(FrameKind kind, uint id, byte[] payload)
    {
        var prefix = new byte[Frame.PrefixBytes];
        Frame.WritePrefix(prefix, kind, id, payload.Length);
        return [.. prefix, .. payload];
    }

    protected override byte[][] CreateSeeds() =>
    [
        [.. Encode(FrameKind.Hello, 0, []), .. Request(1, "/v1/kv/a"), .. Request(2, "/v1/txn")],
        Request(1, "http://localhost/v1/keyspaces/shop/kv?prefix=a%20b&limit=1"),
        [.. Encode(FrameKind.Part, 1, [1]), .. Encode(FrameKind.Response, 1, [200, 0, 5, 1, 0, (byte)'7', 0, 2])],
    ];

    protected override async Task ParseAsync(byte[] input)
    {
        var (reader, requests, origin) = (new FrameReader(new MemoryStream(input)), new OpenRequests(), new RequestOrigin(new DefaultHttpContext()));
        while (reader.Advance(await reader.FillAsync(CancellationToken.None)))
        {
            while (reader.TryRead(out var frame))
            {
                if (frame.Kind == FrameKind.Request)
                {
                    _ = requests.TryAdd(new FrameRequest(frame, origin, () => Assert.Fail("Reading a request aborted the connection.")));
                }
                else if (frame.Kind == FrameKind.Response)
                {
                    ReadResponse(frame);
                }
            }
        }
    }

    private static void ReadResponse(Frame frame)
    {
        var head = new HeadReader(frame.Payload.Span);
        Assert.InRange(head.ReadStatus(), 200, 599);
        while (head.TryReadHeader(out var name, out var value))
        {
            Assert.DoesNotContain(name + value, character => char.IsControl(character));
        }
    }

    private static byte[] Request(uint id, string target)
    {
        var buffer = new byte[MessageHead.MaxBytes];
        var head = new HeadWriter(buffer);
        head.WriteRequestLine("DELETE", target);
        head.WriteHeader("If-Match", "7");
        head.WriteHeader("Content-Length", "2");
        Assert.True(head.TryFinish(out var length));
        return Encode(FrameKind.Request, id, [.. buffer[..length], .. "{}"u8]);
    }
}
