using System.Buffers;
using System.Text;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Channels;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Transfer;

namespace OrleansStore.Files.Tests.Transfer;

[Trait("Category", "Property")]
public sealed class WireTests
{
    private static readonly DiskRequest Read = new(
        DiskRequestKind.Read, new BlockHome(new KeyspaceId(2), new ContentId(3)), new BlockShape(new BlockId(4), 1 << 20),
        [new BlockCopy(new DatacenterId(5), new DiskId(6), new CopyId(7, new WallTime(8)), IsDamaged: true)])
    { FirstFrame = 9, FrameCount = 7 };

    [Fact]
    public void Request_HasItsGoldenBytes()
    {
        const string Golden = "03" + "02000000" + "00000000000000000000000000000003" + "0400000000000000" + "00001000" + "09" + "07" + "0100"
            + "0500" + "0600000000000000" + "0700000000000000" + "0800000000000000" + "01";

        Assert.Equal(Golden, Convert.ToHexString(Read.Encode()));
        Assert.Equal(Golden, Convert.ToHexString(DiskRequest.Decode(Convert.FromHexString(Golden)).Encode()));
    }

    [Fact]
    public void ChangedRequest_IsRefused_OrStaysInsideItsBlock()
    {
        var random = new SplitMix64(1);
        for (var i = 0; i < 3000; i++)
        {
            var bytes = Read.Encode();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var failure = Record.Exception(() =>
            {
                var request = DiskRequest.Decode(i % 4 == 0 ? bytes[..random.Next(bytes.Length)] : bytes);
                var isInside = request.Block.IsValid && request.FirstFrame + request.FrameCount <= request.Block.FrameCount;
                Assert.True(request.Kind != DiskRequestKind.Read || isInside);
            });

            Assert.True(failure is null or StoreException { Code: ErrorCode.BadRequest }, failure?.ToString());
        }
    }

    [Fact]
    public void Message_IsReadOnlyWhenItIsCompleteAndUnchanged()
    {
        var output = new ArrayBufferWriter<byte>();
        new Message(MessageKind.Result, "abc"u8.ToArray()).Write(output, stream: 258);
        var bytes = output.WrittenSpan.ToArray();

        Assert.Equal((MessageKind.Result, 258U, "abc"), Parse(bytes));
        Assert.Equal("040201000003000000", Convert.ToHexString(bytes[..9]));
        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Null(Parse(bytes[..length])));
        Assert.All(Enumerable.Range(0, bytes.Length * 8), bit =>
        {
            var changed = bytes.ToArray();
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.True(Record.Exception(() => Assert.Null(Parse(changed))) is null or InvalidDataException);
        });

        static (MessageKind, uint, string)? Parse(byte[] bytes)
        {
            var buffer = new ReadOnlySequence<byte>(bytes);
            return Message.TryRead(ref buffer, out var kind, out var stream, out var payload) ? (kind, stream, Encoding.ASCII.GetString(payload)) : null;
        }
    }

    // The names are the wire format, so renaming a property would break a rolling upgrade.
    [Fact]
    public void Report_IsReadFromItsGoldenText_WithAFieldOfANewerRelease()
    {
        var golden = """
            [{"Id":{"Value":1},"Datacenter":{"Value":2},"Silo":"s","IsReachable":true,"IsShared":true,"OpenedAt":3,"CapacityBytes":4,"FreeBytes":5,
              "BusyBytes":6,"AcceptsCopies":true,"HasFailed":true,"IsEmpty":true,"IsSwept":true,"ScrubbedAt":{"UnixMilliseconds":7},"Newer":[1]}]
            """u8.ToArray();
        var expected = new DiskReport(new DiskId(1), new DatacenterId(2), "s")
        {
            IsReachable = true,
            IsShared = true,
            OpenedAt = 3,
            CapacityBytes = 4,
            FreeBytes = 5,
            BusyBytes = 6,
            AcceptsCopies = true,
            HasFailed = true,
            IsEmpty = true,
            IsSwept = true,
            ScrubbedAt = new WallTime(7),
        };

        Assert.Equal([expected], ReportJson.Decode(golden));
        Assert.Equal([expected], ReportJson.Decode(ReportJson.Encode([expected])));
    }
}
