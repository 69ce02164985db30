using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using static OrleansStore.Files.Tests.Requests.FileCalls;

namespace OrleansStore.Files.Tests.Requests;

public sealed class AppendTests : IDisposable
{
    private readonly FileCalls _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public void File_GrowsFromItsNameIntoBlocks_AndKeepsItsChecksumAndExpiry()
    {
        _store.Put("log", [], new FileTerms { Expiry = Expiry.After(TimeSpan.FromHours(1)) });
        var expiry = _store.Info("log")!.ExpiresAt;
        byte[] all = [];
        foreach (var size in new[] { 10, 4000, 0, 200, 1, 0, 2 * Block, 7 })
        {
            var appended = _store.Run(AppendOf("log", Bytes(size), offset: all.Length));
            all = [.. all, .. Bytes(size)];

            Assert.Equal((all.Length, Castagnoli.Append(0, all)), ((int)appended.File.Size, appended.File.Crc32C));
            Assert.Equal(all, _store.Read("log", through: 2));
        }

        Assert.Equal(all[4205..4215], _store.Read("log", range: (4205, 10)));
        Assert.Equal(expiry, _store.Info("log")!.ExpiresAt);
        Assert.Equal(0, _store.Count(ContentKind.Trash));
        Assert.Equal(ErrorCode.PreconditionFailed, _store.Refuse(AppendOf("log", Bytes(1), offset: 3)));
        Assert.Equal(ErrorCode.ValueTooLarge, _store.Refuse(AppendOf("log", new byte[FileLimits.MaxBlockBytes + 1])));
    }

    [Fact]
    public void EightCallers_EachAppendOnceAndWhole()
    {
        const int size = 1500;
        var appends = Enumerable.Range(0, 8)
            .Select(caller => _store.Start(AppendOf("log", [.. Enumerable.Repeat((byte)caller, size)]), through: 1 + (caller % 3))).ToList();

        Assert.Single(appends.Select(_store.Finish).ToList(), result => result.Created);

        var pieces = _store.Read("log").Chunk(size).Select(piece => (int)Assert.Single(piece.Distinct()));
        Assert.Equal(Enumerable.Range(0, 8), pieces.Order());
        _store.AwaitOnlyLiveBlocks(7);
    }

    [Fact]
    public void EqualAppends_OfSeveralDatacenters_EachGetTheirOwnOffsetAndRevision()
    {
        var appends = Enumerable.Range(0, 60)
            .Select(caller => _store.Start(AppendOf("log", Bytes(100), terms: new() { IdempotencyKey = $"{caller / 2}" }), through: 1 + (caller % 3))).ToList();

        var files = appends.Select(append => _store.Finish(append).File).Select(static file => (file.Size, file.Revision)).Distinct().ToList();

        Assert.Equal(Enumerable.Range(1, 30).Select(static count => 100L * count), files.Select(static file => file.Size).Order());
        Assert.Distinct(files.Select(static file => file.Revision));
        Assert.Equal(3000, _store.Read("log").Length);
    }

    [Fact]
    public void RepeatedAppend_AddsItsBytesOnce()
    {
        var terms = new FileTerms { IdempotencyKey = "once" };
        _store.Put("log", Bytes(Block));

        var first = _store.Run(AppendOf("log", Bytes(9), terms: terms));
        _store.Run(AppendOf("log", Bytes(5)));
        var second = _store.Run(AppendOf("log", Bytes(9), terms: terms));

        Assert.Equal((first.File.Revision, first.File.Size), (second.File.Revision, second.File.Size));
        Assert.Equal([.. Bytes(Block), .. Bytes(9), .. Bytes(5)], _store.Read("log"));
    }

    [Fact]
    public void Append_ThatMeetsADelete_HasOneOwnerForEveryContent()
    {
        var outcomes = new HashSet<ErrorCode?>();
        for (var delay = 0; delay < 12; delay++)
        {
            var path = $"log{delay}";
            _store.Put(path, Bytes(Block));
            var append = _store.Start(AppendOf(path, Bytes(Block)));
            _store.RunFor(TimeSpan.FromMilliseconds(delay));
            _store.Run(new DeleteFileRequest(path, FileTerms.None), through: 2);

            var failure = Record.Exception(() => _store.Finish(append));
            outcomes.Add(failure is null ? null : Assert.IsType<StoreException>(failure).Code);
            if (_store.Info(path) is not null)
            {
                Assert.Equal(Bytes(Block), _store.Read(path));
                _store.Run(new DeleteFileRequest(path, FileTerms.None));
            }
        }

        Assert.Subset(new HashSet<ErrorCode?> { null, ErrorCode.FileChanged }, outcomes);
        Assert.Contains(ErrorCode.FileChanged, outcomes);
        _store.AwaitOnlyLiveBlocks(0);
    }

    private static AppendFileRequest AppendOf(string path, byte[] bytes, long? offset = null, FileTerms? terms = null) =>
        new(path, BodyOf(bytes), offset, FileDescription.None, terms ?? FileTerms.None);
}
