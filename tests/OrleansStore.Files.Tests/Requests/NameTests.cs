using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Requests;
using static OrleansStore.Files.Tests.Requests.FileCalls;

namespace OrleansStore.Files.Tests.Requests;

public sealed class NameTests : IDisposable
{
    private readonly FileCalls _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(100)]
    [InlineData(2 * Block)]
    public void Move_KeepsTheContent_ThroughAllBuckets_AndTrashesOnlyWhatItReplaces(int size)
    {
        var content = _store.Put("p0", Bytes(size)).File.Content;
        _store.Put("p6", Bytes(Block));

        for (var number = 1; number <= 6; number++)
        {
            var terms = new FileTerms { IdempotencyKey = "once" };
            var moved = _store.Run(new MoveFileRequest($"p{number - 1}", $"p{number}", null, terms));
            var repeated = _store.Run(new MoveFileRequest($"p{number - 1}", $"p{number}", null, terms));

            Assert.Equal((content, _store.Info($"p{number}")!.Revision, number < 6), (moved.File.Content, moved.File.Revision, moved.Created));
            Assert.Equal(moved.File.Revision, repeated.File.Revision);
            Assert.Null(_store.Info($"p{number - 1}"));
        }

        Assert.Equal(1, _store.Count(ContentKind.Trash));
        Assert.Equal(ErrorCode.NotFound, _store.Refuse(new MoveFileRequest("p0", "q", null, FileTerms.None)));
        Assert.Equal(ErrorCode.BadRequest, _store.Refuse(new MoveFileRequest("p6", "p6", null, FileTerms.None)));
        Assert.Equal(ErrorCode.PreconditionFailed, _store.Refuse(new MoveFileRequest("p6", "q", new Revision(999), FileTerms.None)));
        _store.AwaitOnlyLiveBlocks(size / Block);
        Assert.Equal(Bytes(size), _store.Read("p6"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RepeatedWrite_StillSaysWhetherItCreatedTheFile_AfterTheFileWasDeleted(bool isCreatedAgain)
    {
        Assert.Equal((true, false), (Creates("first"), Creates("second")));
        _store.Run(new DeleteFileRequest("f", FileTerms.None));
        Assert.True(!isCreatedAgain || Creates("third"));

        Assert.Equal((true, false), (Creates("first"), Creates("second")));

        bool Creates(string key) => _store.Put("f", Bytes(10), new FileTerms { IdempotencyKey = key }).Created;
    }

    [Fact]
    public void Copy_OutlivesItsSource()
    {
        var description = new FileDescription { ContentType = "a/b", Metadata = new Dictionary<string, string> { ["k"] = "v" } };
        _store.Run(new PutFileRequest("a", BodyOf(Bytes(3 * Block)), description, FileTerms.None));

        _store.Run(new CopyFileRequest("a", "b", null, null, FileTerms.None), through: 2);
        _store.Run(new DeleteFileRequest("a", FileTerms.None));

        _store.AwaitOnlyLiveBlocks(3);
        Assert.Equal(Bytes(3 * Block), _store.Read("b"));
        Assert.Equal(("a/b", "v"), (_store.Info("b")!.ContentType, _store.Info("b")!.Metadata["k"]));
        Assert.Equal(ErrorCode.NotFound, _store.Refuse(new CopyFileRequest("a", "c", null, null, FileTerms.None)));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(Block + 1)]
    public void EndedVersions_CanBeReadAndUndeleted_UnderTheirOwnPath(int size)
    {
        var first = _store.Put("f", Bytes(size)).File.Revision;
        var second = _store.Put("f", Bytes(size + 1)).File.Revision;
        Assert.Equal(ErrorCode.PreconditionFailed, _store.Refuse(new UndeleteFileRequest("f", null, FileTerms.None)));
        _store.Run(new DeleteFileRequest("f", FileTerms.None));

        Assert.Equal(Bytes(size), _store.Read("f", version: first));
        Assert.Equal(Bytes(size + 1), _store.Read("f", version: second));
        Assert.Equal(ErrorCode.Compacted, _store.Refuse(new OpenFileRequest("other", version: first)));
        Assert.Equal("f", Assert.Single(_store.Run(new ListFilesRequest(string.Empty) { IsDeleted = true }).Items).Path);

        _store.Run(new UndeleteFileRequest("f", null, FileTerms.None));
        Assert.Equal(Bytes(size + 1), _store.Read("f"));
        _store.Run(new UndeleteFileRequest("f", first, FileTerms.None));

        _store.AwaitOnlyLiveBlocks(size > Block ? 2 : 0);
        Assert.Equal(Bytes(size), _store.Read("f"));
        Assert.Equal(ErrorCode.NotFound, _store.Refuse(new UndeleteFileRequest("never", null, FileTerms.None)));
    }

    [Fact]
    public void FileThatWasMovedAway_CannotBeUndeleted_ButItsVersionCanBeRead()
    {
        var version = _store.Put("a", Bytes(Block)).File.Revision;
        _store.Run(new MoveFileRequest("a", "b", null, FileTerms.None));

        Assert.Equal(ErrorCode.NotFound, _store.Refuse(new UndeleteFileRequest("a", null, FileTerms.None)));
        Assert.Equal(ErrorCode.Compacted, _store.Refuse(new UndeleteFileRequest("a", version, FileTerms.None)));
        Assert.Equal(Bytes(Block), _store.Read("a", version: version));
    }

    [Fact]
    public void SlowRead_OutlastsTheHistory_WhileTheFileIsReplaced()
    {
        _store.Put("f", Bytes(3 * Block));
        var opened = _store.Run(new OpenFileRequest("f"))!;

        _store.Put("f", Bytes(1));
        _store.RunFor(3 * History);

        Assert.Equal(Bytes(3 * Block), _store.ReadAndClose(opened));
        _store.AwaitOnlyLiveBlocks(0);
    }

    [Fact]
    public void Files_EndWithTheirTimeToLiveOrLease_AlsoAfterAMove()
    {
        var lease = _store.Run(new GrantLeaseRequest(TimeSpan.FromMinutes(1), default)).Value;
        _store.Put("timed", Bytes(Block), new FileTerms { Expiry = Expiry.After(TimeSpan.FromSeconds(3)) });
        _store.Put("leased", Bytes(2 * Block), new FileTerms { Lease = lease });
        _store.Run(new MoveFileRequest("timed", "timed2", null, FileTerms.None));
        _store.Run(new MoveFileRequest("leased", "leased2", null, FileTerms.None));
        Assert.Equal(lease, _store.Info("leased2")!.Lease);

        _store.Run(new RevokeLeaseRequest(lease, default));

        _store.AwaitOnlyLiveBlocks(0);
        Assert.Empty(_store.Run(new ListFilesRequest(string.Empty)).Items);
    }

    [Fact]
    public void Lists_AgreeWithAModel_ForRandomPrefixesDelimitersAndPages()
    {
        var random = new Random(4);
        string[] letters = ["a", "b", "/", "-", "é", "//", "\U0001F600", "\uFFEE"];
        var paths = Enumerable.Range(0, 60).Select(_ => Text(1 + random.Next(4))).Distinct().ToList();
        paths.ForEach(path => _store.Put(path, []));
        var order = Comparer<string>.Create((left, right) => StoreKey.FromText(left).CompareTo(StoreKey.FromText(right)));
        for (var round = 0; round < 40; round++)
        {
            var (prefix, delimiter, limit) = (Text(random.Next(2)), Text(random.Next(2)), 1 + random.Next(9));
            var expected = paths.Where(path => path.StartsWith(prefix, StringComparison.Ordinal)).Select(path =>
                delimiter.Length > 0 && path.IndexOf(delimiter, prefix.Length, StringComparison.Ordinal) is >= 0 and var index
                    ? path[..(index + delimiter.Length)]
                    : path);

            List<string> listed = [];
            for (var after = string.Empty; after is not null;)
            {
                var page = _store.Run(new ListFilesRequest(prefix) { Delimiter = delimiter, After = after, Limit = limit });
                var entries = page.Items.Select(file => file.Path).Concat(page.Prefixes).Order(order).ToList();
                Assert.InRange(entries.Count, page.Next is not null ? limit : Math.Min(after.Length, 1), limit);
                listed.AddRange(entries);
                after = page.Next;
            }

            Assert.Equal(expected.Distinct().Order(order), listed);
        }

        string Text(int length) => string.Concat(random.GetItems(letters, length));
    }
}
