using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Requests;
using static OrleansStore.Files.Tests.Requests.FileCalls;

namespace OrleansStore.Files.Tests.Requests;

[Trait("Category", "Quick")]
public sealed class PutTests : IDisposable
{
    private readonly FileCalls _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public void File_IsReadBackThroughAnotherDatacenter_AtEverySizeAroundTheLimits()
    {
        foreach (var size in new[] { 0, 1, 4096, 4097, Block - 1, Block, Block + 1, 3 * Block, (5 * Block) + 17 })
        {
            foreach (var declaresLength in new[] { true, false })
            {
                var (bytes, path) = (Bytes(size), $"{size}/{declaresLength}");
                var body = new FileBody(new MemoryStream(bytes)) { Length = declaresLength ? size : null };

                var written = _store.Run(new PutFileRequest(path, body, FileDescription.None, FileTerms.None));

                Assert.Equal((true, size, Castagnoli.Append(0, bytes)), (written.Created, (int)written.File.Size, written.File.Crc32C));
                Assert.InRange(written.Durability, 2, 3);
                Assert.Equal(size <= 4096, written.File.Content == ContentId.None);
                Assert.Equal(bytes, _store.Read(path, through: 3));
                Assert.Equal(bytes[(size / 3)..(size - (size / 5))], _store.Read(path, range: (size / 3, size - (size / 5) - (size / 3))));
            }
        }

        Assert.Equal(0, _store.Count(ContentKind.Upload));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(4 * Block)]
    public void BadBody_ChangesNothing(int size)
    {
        var old = _store.Put("f", Bytes(10));
        var bytes = Bytes(size);

        Assert.Equal(ErrorCode.ChecksumMismatch, Refuse(new FileBody(new MemoryStream(bytes)) { Crc32C = Castagnoli.Append(0, bytes) + 1 }));
        Assert.Equal(ErrorCode.BadRequest, Refuse(new FileBody(new MemoryStream(bytes)) { Length = size + 1 }));
        Assert.Equal(ErrorCode.BadRequest, Refuse(new FileBody(new MemoryStream(bytes)) { Length = size - 1 }));
        Assert.Equal(ErrorCode.ValueTooLarge, Refuse(new FileBody(new MemoryStream(bytes)) { Length = FileLimits.MaxFileBytes + 1 }));
        var broken = new FileBody(new ScriptedBody(bytes, size - 50, () => throw new IOException("The caller has gone.")));
        Assert.Throws<IOException>(() => _store.Run(Put(broken)));

        Assert.Equal(old.File.Revision, _store.Info("f")!.Revision);
        _store.AwaitOnlyLiveBlocks(0);

        ErrorCode Refuse(FileBody body) => _store.Refuse(Put(body));

        static PutFileRequest Put(FileBody body) => new("f", body, FileDescription.None, FileTerms.None);
    }

    [Fact]
    public void InvalidArguments_AreRefused()
    {
        Assert.Equal(ErrorCode.BadRequest, _store.Refuse(PutOf(string.Empty, [])));
        Assert.Equal(ErrorCode.BadRequest, _store.Refuse(PutOf("a\0b", [])));
        Assert.Equal(ErrorCode.BadRequest, _store.Refuse(PutOf("a\ud800", [])));
        Assert.Equal(ErrorCode.KeyTooLarge, _store.Refuse(PutOf(new string('é', 513), [])));
        Assert.Equal(ErrorCode.BadRequest, Describe("Upper", "v"));
        Assert.Equal(ErrorCode.BadRequest, Describe("n", new string('v', FileLimits.MaxMetadataBytes)));
        Assert.True(_store.Put(new string('é', 512), []).Created);

        ErrorCode Describe(string name, string value) => _store.Refuse(
            new PutFileRequest("f", BodyOf([]), new FileDescription { Metadata = new Dictionary<string, string> { [name] = value } }, FileTerms.None));
    }

    [Fact]
    public void Condition_ThatIsOvertakenInTheLastSecond_LeavesTheOtherFile()
    {
        var first = _store.Put("f", Bytes(10));
        var resume = new TaskCompletionSource();
        var body = new ScriptedBody(Bytes(3 * Block), (3 * Block) - 10, () => resume.Task);
        var put = _store.Start(new PutFileRequest("f", new FileBody(body), FileDescription.None, new FileTerms { RevisionIn = [first.File.Revision] }));
        _store.RunUntil(() => body.Position >= (3 * Block) - 10);

        _store.Put("f", Bytes(20));
        resume.SetResult();

        Assert.Equal(ErrorCode.PreconditionFailed, _store.EndOf(put));
        Assert.Equal(Bytes(20), _store.Read("f"));
        _store.AwaitOnlyLiveBlocks(0);
    }

    [Fact]
    public void Lock_ProtectsAWriteInAnyBucket_UntilItIsLost()
    {
        var token = _store.Run(new AcquireLockRequest(Keyspace, StoreKey.FromText("lock"), TimeSpan.FromMinutes(1), default, _store.Time)).Value;
        var fenced = new FileTerms { Locks = [token] };
        var paths = Enumerable.Range(0, 6).Select(number => $"f{number}").ToList();
        Assert.All(paths, path => Assert.Equal(_store.Put(path, Bytes(Block), fenced).File.Revision, _store.Info(path)!.Revision));

        _store.Run(new ReleaseLockRequest(token, default));

        Assert.All(paths, path => Assert.Equal(ErrorCode.LockLost, _store.Refuse(PutOf(path, Bytes(2 * Block), fenced))));
        Assert.All(paths, path => Assert.Equal(Bytes(Block), _store.Read(path)));
    }

    [Theory]
    [InlineData(100, 0)]
    [InlineData(Block, 1)]
    [InlineData(3 * Block, 3)]
    public void RepeatedPut_GetsTheFirstAnswer_AndItsSecondContentGoes(int size, int blocks)
    {
        var terms = new FileTerms { IdempotencyKey = "once", MustNotExist = true };
        var first = _store.Put("f", Bytes(size), terms);

        var second = _store.Run(PutOf("f", Bytes(size), terms), through: 2);

        Assert.Equal((first.File.Revision, first.File.Content, true), (second.File.Revision, second.File.Content, second.Created));
        Assert.Equal(ErrorCode.IdempotencyMismatch, _store.Refuse(PutOf("f", Bytes(size + 1), terms)));
        _store.AwaitOnlyLiveBlocks(blocks);
    }

    [Fact]
    public void Refusal_IsTheAnswerOfAllAttempts()
    {
        var terms = new FileTerms { IdempotencyKey = "once", MustNotExist = true };
        _store.Put("f", Bytes(1));
        Assert.Equal(ErrorCode.PreconditionFailed, _store.Refuse(PutOf("f", Bytes(2), terms)));

        _store.Run(new DeleteFileRequest("f", FileTerms.None));

        Assert.Equal(ErrorCode.PreconditionFailed, _store.Refuse(PutOf("f", Bytes(2), terms)));
        Assert.Null(_store.Info("f"));
    }

    [Fact]
    public void SlowPut_OutlastsTheTimeToLiveOfItsUpload_AndTheDeadlineOfItsCopies()
    {
        var bytes = Bytes(3 * Block);
        var body = new FileBody(new ScriptedBody(bytes, 2 * Block, () => Task.Delay(2 * PutTimeToLive, _store.Time)))
        {
            Complete = async _ =>
            {
                await Task.Delay(2 * CopyDeadline, _store.Time, CancellationToken.None);
                return ProtocolAttributes.None;
            },
        };

        _store.Run(new PutFileRequest("f", body, FileDescription.None, FileTerms.None));

        _store.AwaitOnlyLiveBlocks(3);
        Assert.Equal(bytes, _store.Read("f"));
    }

    [Fact]
    public void Put_Succeeds_WhenTheClockOfItsServerIsAnHourBehindTheBucket()
    {
        _store.SetSkew(1, TimeSpan.FromHours(-1));

        _store.Put("f", Bytes(3 * Block));

        Assert.Equal(Bytes(3 * Block), _store.Read("f", through: 2));
    }
}
