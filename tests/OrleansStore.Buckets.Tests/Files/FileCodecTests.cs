using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;
using static OrleansStore.Buckets.Tests.Files.FileRecords;

namespace OrleansStore.Buckets.Tests.Files;

/// <summary>The bytes of the guard and the mark that files add to transactions.</summary>
[Trait("Category", "Unit")]
public sealed class FileCodecTests
{
    // Before(a, 258 ms); a put of a with the value 1; a delete of b. Both hand over.
    private const string Golden =
        "0102 09A1E5119F010061 0201000000000000 41A1E5119F010061 00000000 01 00 00 0100000031 42A1E5119F010062";

    private static readonly byte[] Bytes = Convert.FromHexString(Golden.Replace(" ", "", StringComparison.Ordinal));

    [Fact]
    public void Transaction_KeepsItsBytes()
    {
        var transaction = new Transaction(
            [Guard.Before(Name("a"), new WallTime(258))], [Operation.Put(Name("a"), "1"u8.ToArray()).HandingOver(), Operation.Delete(Name("b")).HandingOver()]);

        Assert.Equal(Bytes, TransactionCodec.Encode(transaction));
        Assert.Equal(Bytes, TransactionCodec.Encode(TransactionCodec.Decode(Bytes)));
    }

    [Fact]
    public void EveryChangedByte_IsRefused_OrEncodedAgainAsItIs()
    {
        for (var bit = 0; bit < 8 * Bytes.Length; bit++)
        {
            var changed = Bytes.ToArray();
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            var failure = Record.Exception(() => Assert.Equal(changed, TransactionCodec.Encode(TransactionCodec.Decode(changed))));
            Assert.True(failure is null or CorruptionException or UnknownCommandException, $"bit {bit}: {failure}");
            Assert.Throws<CorruptionException>(() => TransactionCodec.Decode(Bytes.AsMemory(0, bit / 8)));
        }
    }

    [Fact]
    public void OnlyPutsAndDeletes_HandOver() => Assert.Throws<InvalidOperationException>(() => Operation.DeleteRange(Name("a")).HandingOver());
}
