using System.Text;
using OrleansStore.Embedded.Testing;
using OrleansStore.Placement;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Scans;
using static OrleansStore.Embedded.Tests.FileRecords.FileEngine;

namespace OrleansStore.Embedded.Tests.FileRecords;

/// <summary>Scans of names and contents over all buckets, through leaders in other datacenters.</summary>
[Trait("Category", "Simulation")]
public sealed class FileScanTests : IDisposable
{
    private readonly VirtualCluster _store = new(new() { Seed = 5, BucketCount = 8 });

    private WallTime Now => _store[1].Buckets.Wall;

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Pages_ShowEachFileAndDirectoryOnce_NowAndInThePast()
    {
        var random = new SplitMix64(3);
        var paths = Enumerable.Range(0, 250).Select(_ => string.Concat(Enumerable.Range(0, 1 + random.Next(5)).Select(_ => "ab/-0"[random.Next(5)])))
            .Distinct().ToArray();
        var (old, deleted, added) = (paths[..100], paths[..40], paths[100..]);
        _store.Commit([.. old.Select(static path => PutInline(path))]);
        _store.World.RunFor(TimeSpan.FromSeconds(1));
        var past = Now;
        _store.World.RunFor(TimeSpan.FromSeconds(1));
        _store.Commit([.. deleted.Select(static path => Operation.Delete(Name(path)))]);
        _store.Commit([.. added.Select(static path => PutInline(path))]);
        _store.World.RunFor(TimeSpan.FromSeconds(3));

        (string Prefix, string Delimiter, int Limit)[] lists = [("", "/", 7), ("a", "/", 1), ("", "b/", 20), ("b", "", 6), ("", "/", 1000)];
        foreach (var (prefix, delimiter, limit) in lists)
        {
            Assert.Equal(Expected(paths[40..], prefix, delimiter), List(prefix, delimiter, limit, default));
            Assert.Equal(Expected(old, prefix, delimiter), List(prefix, delimiter, limit, ReadMoment.At(past)));
            Assert.Equal(Expected(deleted, prefix, delimiter), List(prefix, delimiter, limit, ReadMoment.DeletedSince(past)));
        }
    }

    [Fact]
    public void InlineBytes_AreReturnedOnlyForOneKey()
    {
        var (put, key) = (PutInline("a", 1000), KeyRange.Of(Name("a")));
        var revision = _store.Commit(put).Revision;
        var header = FileRecordLayout.HeaderOf(put.Value).Length;

        Assert.Equal(header, _store.Scan(new ScanRequest(NamespaceId.Files)).Records[0].Value.Length);
        Assert.Equal(header + 1000, _store.Execute(new GetRequest(Name("a"), ReadConsistency.Linearizable)).Result.Record!.Value.Length);
        _store.Commit(Operation.Delete(Name("a")));
        Assert.Equal(header, _store.Scan(new ScanRequest(NamespaceId.Files) { Moment = ReadMoment.KnownDeletedSince(new WallTime(1)) }).Records[0].ValueBytes);
        var version = new ScanRequest(NamespaceId.Files, default, key.Start, key.End) { Moment = ReadMoment.At(revision) };
        Assert.Equal(put.Value.ToArray(), _store.Scan(version).Records[0].Value.ToArray());
    }

    [Fact]
    public void Contents_ShareTheBucketOfTheirName_AndAreScannedInOneBucket()
    {
        foreach (var count in (int[])[1, 2, 64, 65_536])
        {
            var buckets = new BucketCount(count);
            foreach (var path in (string[])["a", "{order-17}/invoice.pdf", "x/{y}"])
            {
                var bucket = KeyHash.Of(NamespaceId.Default, Bytes(path)).BucketOf(buckets);
                var block = ContentKeys.Block(ContentOf(path), 0x7B617D, 0);
                var range = ContentRanges.RangeOf(ContentKind.Block, bucket.Number, buckets);
                Assert.Equal(bucket, KeyHash.Of(NamespaceId.Files, Bytes(path)).BucketOf(buckets));
                Assert.Equal(bucket, KeyHash.Of(NamespaceId.Contents, block.Bytes.Span).BucketOf(buckets));
                Assert.True(range.Contains(block));
                Assert.Equal((bucket.Number, bucket.Number), ContentRanges.BucketsOf(range, buckets));
            }
        }

        var map = _store[1].Buckets.Placement;
        Assert.Equal(8, ScanRun.BucketsOf(map, new ScanRequest(NamespaceId.Contents, Bytes("b"))).Length);
        Assert.Single(ScanRun.BucketsOf(map, new ScanRequest(NamespaceId.Contents, Bytes("b{a"))));
        Assert.Equal(2, ScanRun.BucketsOf(map, new ScanRequest(NamespaceId.Contents, default, Bytes("b\0\0"), Bytes("b \0\0"))).Length);
    }

    private static IEnumerable<string> Expected(IEnumerable<string> paths, string prefix, string delimiter) => paths
        .Where(path => path.StartsWith(prefix, StringComparison.Ordinal))
        .Select(path => delimiter != "" && path.IndexOf(delimiter, prefix.Length, StringComparison.Ordinal) is >= 0 and var at
            ? path[..(at + delimiter.Length)]
            : path)
        .Distinct().Order(StringComparer.Ordinal);

    private List<string> List(string prefix, string delimiter, int limit, ReadMoment moment)
    {
        List<string> entries = [];
        for (ReadOnlyMemory<byte>? start = ReadOnlyMemory<byte>.Empty; start is { } from;)
        {
            var request = new ScanRequest(NamespaceId.Files, Bytes(prefix), from, limit: limit) { Delimiter = Bytes(delimiter), Moment = moment };
            var page = _store.Scan(request);
            Assert.True(page.Next is null || page.Records.Length == limit, $"A page of {limit} has {page.Records.Length} records.");
            entries.AddRange(page.Records.Select(record => Encoding.UTF8.GetString(request.StartOf(record.Key.Bytes).Span)));
            start = page.Next;
        }

        return entries;
    }
}
