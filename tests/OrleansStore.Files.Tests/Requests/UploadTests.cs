using System.Collections.Immutable;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.Service.Requests;
using static OrleansStore.Files.Tests.Requests.FileCalls;

namespace OrleansStore.Files.Tests.Requests;

public sealed class UploadTests : IDisposable
{
    private readonly FileCalls _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Commit_KeepsTheChosenParts_AndOnlyTheOthersGo()
    {
        var upload = Create("f");
        Send(upload, 1, Bytes(Block + 5));
        Send(upload, 1, Bytes((2 * Block) + 1), through: 2);
        Send(upload, 2, Bytes(Block));
        Send(upload, 3, []);
        Send(upload, 7, Bytes(9), through: 3);
        Assert.Equal([1, 2, 3, 7], _store.Run(new GetUploadRequest(upload)).Parts.Select(part => part.Number));
        Assert.Equal(ErrorCode.InvalidPart, _store.Refuse(CommitOf(upload, [(1, null), (4, null)])));
        Assert.Equal(ErrorCode.InvalidPart, _store.Refuse(CommitOf(upload, [(1, 123)])));
        Assert.Equal(ErrorCode.BadRequest, _store.Refuse(CommitOf(upload, [(2, null), (1, null)])));

        var committed = _store.Run(CommitOf(upload, [(1, null), (3, null), (7, null)]));
        var repeated = _store.Run(CommitOf(upload, [(1, null), (3, null), (7, null)]), through: 2);
        Assert.Equal(ErrorCode.UploadNotFound, _store.Refuse(new AbortUploadRequest(upload)));
        _store.Run(new AppendFileRequest("f", BodyOf(Bytes(3)), null, FileDescription.None, FileTerms.None));

        byte[] bytes = [.. Bytes((2 * Block) + 1), .. Bytes(9)];
        Assert.Equal(Castagnoli.Append(0, bytes), committed.File.Crc32C);
        Assert.Equal(committed.File.Revision, repeated.File.Revision);
        _store.AwaitOnlyLiveBlocks(5);
        Assert.Equal([.. bytes, .. Bytes(3)], _store.Read("f"));
        Assert.Equal([.. bytes[^10..], Bytes(3)[0]], _store.Read("f", range: (bytes.Length - 10, 11)));
    }

    [Fact]
    public void Part_IsRefused_AndNothingStays_WhenTheUploadIsAbortedMeanwhile()
    {
        var upload = Create("f");
        var resume = new TaskCompletionSource();
        var body = new ScriptedBody(Bytes(4 * Block), 2 * Block, () => resume.Task);
        var part = _store.Start(new PutPartRequest(upload, 1, new FileBody(body)));
        _store.RunUntil(() => body.Position >= 2 * Block);
        _store.RunFor(TimeSpan.FromSeconds(1));

        _store.Run(new AbortUploadRequest(upload));
        resume.SetResult();

        Assert.Equal(ErrorCode.UploadNotFound, _store.EndOf(part));
        Assert.Equal(ErrorCode.UploadNotFound, _store.Refuse(CommitOf(upload)));
        _store.AwaitOnlyLiveBlocks(0);
    }

    [Fact]
    public void PartThatIsSentAgainDuringTheCommit_NeverMixesWithTheFirst()
    {
        for (var delay = 0; delay < 10; delay++)
        {
            var upload = Create($"f{delay}");
            Send(upload, 1, Bytes(2 * Block));
            var again = _store.Start(new PutPartRequest(upload, 1, BodyOf(Bytes((2 * Block) - 1))), through: 2);
            _store.RunFor(TimeSpan.FromMilliseconds(4 * delay));

            var file = _store.Run(CommitOf(upload)).File;

            Assert.True(Record.Exception(() => _store.Finish(again)) is null or StoreException { Code: ErrorCode.UploadNotFound });
            Assert.Equal(Bytes((int)file.Size), _store.Read(file.Path));
        }

        _store.AwaitOnlyLiveBlocks(20);
    }

    [Fact]
    public void Uploads_AreListedByPath_AndFoundOnlyUnderIt()
    {
        UploadName[] uploads = [Create("d/b"), Create("d/a"), Create("e"), Create("d/a")];

        var first = _store.Run(new ListUploadsRequest("d/") { Limit = 2 });
        var second = _store.Run(new ListUploadsRequest("d/") { After = (first.Uploads[^1].Path, first.Uploads[^1].Id) });

        Assert.Equal((true, false), (first.HasMore, second.HasMore));
        Assert.Equal(["d/a", "d/a", "d/b"], first.Uploads.Concat(second.Uploads).Select(upload => upload.Path));
        Assert.Equal(ErrorCode.UploadNotFound, _store.Refuse(new GetUploadRequest(uploads[0] with { Path = "e" })));
        Assert.Equal(ErrorCode.UploadNotFound, _store.Refuse(new GetUploadRequest(new UploadName("nonsense"))));
        Assert.Equal(ErrorCode.BadRequest, _store.Refuse(new PutPartRequest(uploads[0], FileLimits.MaxParts + 1, BodyOf([]))));
    }

    [Fact]
    public void Transaction_ChangesFilesAndRecordsTogether_AndOnce()
    {
        var (upload, state) = (Create("invoice"), StoreKey.FromText("state"));
        Send(upload, 1, Bytes(Block));
        _store.Put("draft", Bytes(2 * Block));
        _store.Put("old", Bytes(1));
        ImmutableArray<FileStep> steps =
        [
            new FileStep.Commit(upload.Id), new FileStep.OnRecords(Operation.Put(state, "done"u8.ToArray())), new FileStep.Move("draft", "archive"),
            new FileStep.Delete("old"),
        ];

        var refused = _store.Run(TransactionOf(Guard.Exists(FileLimits.KeyOf("invoice")), "first")).Result;
        Assert.Equal((WriteStatus.PreconditionFailed, 0), (refused.Status, refused.FailedGuard));
        Assert.Null(_store.Info("archive"));

        for (var attempt = 1; attempt <= 2; attempt++)
        {
            var applied = _store.Run(TransactionOf(Guard.NotExists(FileLimits.KeyOf("invoice")), "second"), through: attempt).Result;
            Assert.Equal(
                [OperationOutcome.Created, OperationOutcome.Created, OperationOutcome.Created, OperationOutcome.Deleted], applied.Operations.ToArray());
        }

        Assert.Equal(["archive", "invoice"], _store.Run(new ListFilesRequest(string.Empty)).Items.Select(file => file.Path));
        Assert.Equal(1UL, _store.Run(new GetRequest(state, ReadConsistency.Linearizable)).Result.Record!.Version);
        _store.AwaitOnlyLiveBlocks(3);
        Assert.Equal(Bytes(2 * Block), _store.Read("archive"));

        FileTransactionRequest TransactionOf(Guard guard, string key) =>
            new([guard], steps, default, new RequestIdentity(RequestId.ForKey(key)), StoreLimits.DefaultMaxValueBytes);
    }

    private static CommitUploadRequest CommitOf(UploadName upload, ImmutableArray<(int Number, uint? Crc32C)>? parts = null) =>
        new(new UploadCommit(upload) { Parts = parts }, FileTerms.None);

    private UploadName Create(string path) => new(_store.Run(new CreateUploadRequest(path, FileDescription.None)).Id);

    private void Send(UploadName upload, int number, byte[] bytes, int through = 1) => _store.Run(new PutPartRequest(upload, number, BodyOf(bytes)), through);
}
