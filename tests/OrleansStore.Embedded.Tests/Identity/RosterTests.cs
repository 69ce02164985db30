using OrleansStore.Datacenters.Identity;

namespace OrleansStore.Embedded.Tests.Identity;

[Trait("Category", "Unit")]
public sealed class RosterTests
{
    [Fact]
    public void Encode_HasAFixedForm()
    {
        const string golden = "01" + "07000000000000000000000000000000" + "0500000000000000" + "0200" + "010003646331" + "020003646332";

        Assert.Equal(golden, Convert.ToHexString(Create(store: 7, epoch: 5, sender: 2, 1, 2).Encode()));
        Assert.Equal(golden, Convert.ToHexString(Roster.Decode(Convert.FromHexString(golden)).Encode()));
    }

    [Fact]
    public void Decode_ReturnsTheSameBytesOrRefusesThem()
    {
        var random = new SplitMix64(1);
        for (var i = 0; i < 2000; i++)
        {
            var bytes = Create(store: 7, epoch: 5, sender: 1, 1, 2, 3).Encode();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            bytes = bytes[..^random.Next(4)];

            var failure = Xunit.Record.Exception(() => Assert.Equal(bytes, Roster.Decode(bytes).Encode()));

            Assert.True(failure is null or CorruptionException, failure?.ToString());
        }
    }

    [Theory]
    [InlineData(7, 6, true)]
    [InlineData(7, 4, false)] // The peer has not heard yet that dc3 was added.
    [InlineData(8, 6, false)] // Another store answers at the address.
    public void Removal_IsProvenOnlyByALaterTopologyOfTheSameStore(uint store, ulong epoch, bool isRemoved) =>
        Assert.Equal(isRemoved, Create(store, epoch, sender: 1, 1, 2).ProvesRemovalOf(Create(store: 7, epoch: 5, sender: 3, 1, 2, 3)));

    [Fact]
    public void Difference_NamesTheDatacentersThatOnlyOneSideLists()
    {
        var own = Create(store: 0, epoch: 1, sender: 2, 1, 2, 4);

        Assert.Contains("dc1 lists dc3, which dc2 does not, and dc2 lists dc4, which dc1 does not", Create(0, 1, 1, 1, 2, 3).ExplainDifference(own));
        Assert.Contains("`ostore datacenter add dc2`", Create(7, 9, 1, 1, 3, 4).ExplainDifference(own));
        Assert.Null(Create(0, 1, 1, 1, 2, 4).ExplainDifference(own));
    }

    private static Roster Create(uint store, ulong epoch, int sender, params int[] numbers) =>
        new(new StoreId(store), new Epoch(epoch), NameOf(sender), [.. numbers.Select(NameOf)]);

    private static RosterEntry NameOf(int number) => new(new DatacenterId((ushort)number), $"dc{number}");
}
