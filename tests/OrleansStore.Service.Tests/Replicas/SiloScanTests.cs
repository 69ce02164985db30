using OrleansStore.Consensus.Membership;
using OrleansStore.Service.Paging;
using OrleansStore.Service.Replicas.Hosts;
using OrleansStore.Service.Replicas.Scans;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Replicas;

[Trait("Category", "Unit")]
public sealed class SiloScanTests
{
    [Theory]
    [InlineData(1, 2, 1, 7, true)]
    [InlineData(1, 2, 1, 6, true)]
    [InlineData(1, 2, 1, 8, false)]
    [InlineData(1, 2, 1, null, false)]
    [InlineData(1, 2, 2, 0, false)]
    [InlineData(1, 4, 1, 7, false)]
    [InlineData(4, 2, 1, 7, false)]
    public void View_IsCurrent_OnlyIfAMajorityOfItsVotersHasNoLongerLog(int own, int peer, int incarnation, int? peerEnd, bool isCurrent)
    {
        var view = new ReplicaView(default, null, new LogIndex(7), GroupConfig.Create([IdOf(1), IdOf(2), IdOf(3)], learners: [IdOf(4)]), HasLease: false);
        var report = new LogEndReport(IdOf(peer, incarnation), [peerEnd is { } end ? new LogIndex((ulong)end) : null]);
        var received = SiloScanCodec.DecodeReport(SiloScanCodec.EncodeReport(report), buckets: 1);
        Assert.Equal(isCurrent, SiloScanner.IsCurrent(view, new BucketId(0), IdOf(own), [received]));
    }

    [Fact]
    public void Count_MayExceedThatOfAnyBucket() =>
        Assert.Equal(1L << 40, SiloScanCodec.DecodeAnswer(SiloScanCodec.EncodeAnswer(new SiloPage(PageMerge.OfCount(1L << 40), []))).Page.Totals?.Count);

    [Fact]
    public void DamagedScan_IsDecodedOrRefused()
    {
        var request = new ScanRequest(NamespaceId.Files, "a/"u8.ToArray()) { Delimiter = "/"u8.ToArray() };
        var bytes = SiloScanCodec.EncodeScan(new SiloScan(request, [(new BucketId(1), 0), (new BucketId(300), 1)], TimeSpan.FromSeconds(1)));
        Assert.Equal(bytes, SiloScanCodec.EncodeScan(SiloScanCodec.DecodeScan(bytes)));
        for (var bit = 0; bit < 8 * bytes.Length; bit++)
        {
            var damaged = bytes.ToArray();
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.True(Record.Exception(() => SiloScanCodec.DecodeScan(damaged)) is null or CorruptionException or UnknownPayloadException, $"bit {bit}");
            Assert.Throws<CorruptionException>(() => SiloScanCodec.DecodeScan(bytes.AsMemory(0, bit / 8)));
        }
    }

    private static ReplicaId IdOf(int silo, int incarnation = 1) => ReplicaId.Create((ushort)silo, (ulong)incarnation);
}
