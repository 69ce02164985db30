using System.IO.Compression;
using System.Text;
using OrleansStore.Client;
using OrleansStore.Storage.Testing.Contract;

namespace OrleansStore.TestKit.Behaviours;

/// <summary>The behaviour of <c>store.Files</c> over every transport. A derived class supplies the store, and each test uses a directory of its own.</summary>
public abstract class FileBehaviour
{
    private const int PartBytes = 100_000;

    private static readonly FileWriteOptions InParts = new() { PartBytes = PartBytes };

    private readonly string _root = $"{TestKeys.Unique()}/";

    /// <summary>The store; owned by the derived class.</summary>
    protected abstract IStore Store { get; }

    /// <summary>The store without a namespace, in which a test can create a top-level directory.</summary>
    protected virtual IStore WholeStore => Store;

    private StoreFiles Files => Store.Files;

    [ContractFact]
    public async Task Versions_AreKeptProtectedAndDeleted()
    {
        var files = WholeStore.Files;
        var (versions, path, until) = (files.Versions, At("50% //../a"), new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero));
        Assert.Equal(VersioningState.Off, (await versions.GetSettingsAsync(_root)).State);
        await FailsAsync(ErrorCode.BadRequest, versions.SetSettingsAsync(_root, new() { State = VersioningState.Enabled, DefaultDays = 1 }));
        await FailsAsync(ErrorCode.PreconditionFailed, versions.ProtectAsync(path, new() { HasLegalHold = true }));
        await versions.SetSettingsAsync(_root, new() { State = VersioningState.Locked, DefaultMode = RetentionMode.Governance, DefaultYears = 2 });
        await FailsAsync(ErrorCode.PreconditionFailed, versions.SetSettingsAsync(_root, new() { State = VersioningState.Suspended }));
        Assert.True(await versions.GetSettingsAsync(At("below")) is { State: VersioningState.Locked, DefaultYears: 2, DefaultDays: null });

        var first = (await files.WriteAsync(path, Bytes(PartBytes))).File.Revision;
        await versions.ProtectAsync(path, new() { Mode = RetentionMode.Governance, RetainUntil = until, HasLegalHold = true });
        var state = (await files.GetInfoAsync(path))!.Versioning!;
        Assert.Equal((first, RetentionMode.Governance, until, true), (state.Revision, state.Mode, state.RetainUntil, state.HasLegalHold));
        await files.DeleteAsync(path);
        await files.UndeleteAsync(path, new() { Revision = first });

        var bypassing = new FileVersionDeletion { Revision = first, BypassesGovernance = true };
        await FailsAsync(ErrorCode.Forbidden, versions.DeleteAsync(path, bypassing));
        await FailsAsync(ErrorCode.Forbidden, versions.ProtectAsync(path, new() { Revision = first, Mode = RetentionMode.None }));
        await FailsAsync(ErrorCode.BadRequest, versions.ProtectAsync(path, new() { Mode = RetentionMode.Compliance }));
        await versions.ProtectAsync(path, new() { Revision = first, HasLegalHold = false });
        await FailsAsync(ErrorCode.Forbidden, versions.DeleteAsync(path, new() { Revision = first }));
        Assert.Equal((true, false), (await versions.DeleteAsync(path, bypassing), await versions.DeleteAsync(path, bypassing)));
        Assert.Equal(PartBytes, (await files.GetInfoAsync(path))!.Size);
    }

    [ContractTheory]
    [InlineData(0), InlineData(1), InlineData(PartBytes), InlineData(PartBytes + 1), InlineData(5 * PartBytes)]
    public async Task Write_StoresBytesAndDescription(int size)
    {
        var (bytes, metadata) = (Bytes(size), new Dictionary<string, string> { ["author"] = "Zoë & 100%\n", ["empty"] = "" });
        var options = InParts with { ContentType = "image/png", Metadata = metadata, TimeToLive = TimeSpan.FromHours(1) };

        var written = await Files.WriteAsync(At("a"), new MemoryStream(bytes), options);

        await using var read = await Files.OpenReadAsync(At("a"));
        Assert.True(written.Created);
        Assert.All([written.File, read.Info, (await Files.GetInfoAsync(At("a")))!], file =>
        {
            Assert.Equal((At("a"), size, written.File.Revision, "image/png"), (file.Path, file.Size, file.Revision, file.ContentType));
            Assert.Equal((written.File.Crc32C, written.File.Modified), (file.Crc32C, file.Modified));
            Assert.Equal(metadata, file.Metadata);
            Assert.NotNull(file.ExpiresAt);
        });
        Assert.Equal(bytes, await ReadToEndAsync(read));
    }

    [ContractTheory]
    [InlineData("x/../y"), InlineData("x//y"), InlineData("."), InlineData("sp ace+%41?#&=\\ü😀"), InlineData("d/")]
    public async Task Paths_AreTakenLiterally(string name)
    {
        await Files.WriteAsync(At("first"), Bytes(3));
        await Files.MoveAsync(At("first"), At(name));
        await Files.CopyAsync(At(name), At("~copy"));

        Assert.Equal([name, "~copy"], await ListAsync());
        Assert.Equal(Bytes(3), await Files.ReadAllBytesAsync(At(name)));
        Assert.True(await Files.DeleteAsync(At(name)));
    }

    [ContractFact]
    public async Task Calls_RefuseInvalidArguments()
    {
        foreach (var path in (string[])["", "a\0b", "\ud800", new('x', FileLimits.MaxPathBytes + 1)])
        {
            await Assert.ThrowsAsync<ArgumentException>(async () => await Files.WriteAsync(path, Bytes(1)));
        }

        await Assert.ThrowsAsync<ArgumentException>(async () => await Files.CreateAsync(At("a"), new() { ContentType = "a\r\nb: c" }));
        await Assert.ThrowsAsync<ArgumentException>(async () => await Files.AppendAsync(At("a"), new byte[FileLimits.MaxBlockBytes + 1]));
        await Assert.ThrowsAsync<ArgumentException>(async () => await Files.ResumeUploadAsync("a/b"));
        Assert.Throws<ArgumentException>(() => new FileWriteOptions { Condition = WriteCondition.ValueIs("x") });
    }

    [ContractFact]
    public async Task MissingFile_IsReportedByEachCall()
    {
        Assert.Null(await Files.GetInfoAsync(At("a")));
        Assert.Null(await Files.ReadAllBytesAsync(At("a")));
        Assert.False(await Files.DeleteAsync(At("a")));
        await FailsAsync(ErrorCode.NotFound, Files.OpenReadAsync(At("a")));
        await FailsAsync(ErrorCode.NotFound, Files.MoveAsync(At("a"), At("b")));
        await FailsAsync(ErrorCode.NotFound, Files.CopyAsync(At("a"), At("b")));
    }

    [ContractFact]
    public async Task ReadStream_KeepsItsVersion_AcrossSeeksAndAReplacement()
    {
        var bytes = Bytes(6 * PartBytes);
        await Files.WriteAsync(At("a"), bytes, InParts);
        await using var read = await Files.OpenReadAsync(At("a"));
        await Files.WriteAsync(At("a"), Bytes(10));

        foreach (var position in (int[])[7, 5000, 599_000, 99_990, 0])
        {
            var piece = new byte[1000];
            read.Seek(position - bytes.Length, SeekOrigin.End);
            await read.ReadExactlyAsync(piece);
            Assert.Equal(bytes[position..(position + 1000)], piece);
        }

        read.Position = bytes.Length + 1;
        Assert.Empty(await ReadToEndAsync(read));
    }

    [ContractFact]
    public async Task Streams_WorkWithSynchronousLibraries()
    {
        await using (var file = await Files.CreateAsync(At("a.zip"), InParts))
        {
            using (var zip = new ZipArchive(file, ZipArchiveMode.Create, leaveOpen: true))
            {
                using var entry = zip.CreateEntry("inner").Open();
                entry.Write(Bytes(3 * PartBytes));
            }

            await file.CommitAsync();
        }

        using var archive = new ZipArchive(await Files.OpenReadAsync(At("a.zip")));
        Assert.Equal(Bytes(3 * PartBytes), await ReadToEndAsync(archive.GetEntry("inner")!.Open()));
    }

    [ContractFact]
    public async Task WriteStream_ChangesNothing_WhenDisposedWithoutCommit()
    {
        await Files.WriteAsync(At("a"), Bytes(5));
        await using (var file = await Files.CreateAsync(At("a"), InParts))
        {
            await file.WriteAsync(Bytes(3 * PartBytes));
            Assert.Single(await Files.ListUploadsAsync(_root).ToListAsync());
        }

        Assert.Equal(Bytes(5), await Files.ReadAllBytesAsync(At("a")));
        Assert.Empty(await Files.ListUploadsAsync(_root).ToListAsync());
    }

    [ContractFact]
    public async Task WriteStream_CannotBeCommitted_AfterAWriteWasCancelled()
    {
        await using var file = await Files.CreateAsync(At("a"));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await file.WriteAsync(Bytes(5), new CancellationToken(canceled: true)));

        await Assert.ThrowsAsync<InvalidOperationException>(async () => await file.CommitAsync());
    }

    [ContractTheory, InlineData(10), InlineData(2 * PartBytes)]
    public async Task Write_ChecksItsCondition_AndTakesEffectOncePerKey(int size)
    {
        var create = InParts with { Condition = WriteCondition.NotExists, IdempotencyKey = "create" };
        var first = await Files.WriteAsync(At("a"), Bytes(size), create);

        Assert.Equal(first.File.Revision, (await Files.WriteAsync(At("a"), Bytes(size), create)).File.Revision);
        await FailsAsync(ErrorCode.IdempotencyMismatch, Files.WriteAsync(At("a"), Bytes(size + 1), create));
        await FailsAsync(ErrorCode.PreconditionFailed, Files.WriteAsync(At("a"), Bytes(size), create with { IdempotencyKey = null }));
        var replace = InParts with { Condition = WriteCondition.RevisionIs(first.File.Revision) };
        Assert.False((await Files.WriteAsync(At("a"), Bytes(size), replace)).Created);
        await FailsAsync(ErrorCode.PreconditionFailed, Files.DeleteAsync(At("a"), replace));
        await FailsAsync(ErrorCode.PreconditionFailed, Files.MoveAsync(At("a"), At("b"), new() { SourceRevision = first.File.Revision }));
        await Until.TrueAsync("no upload is left", async () => !await Files.ListUploadsAsync(_root).AnyAsync());
    }

    [ContractFact]
    public async Task Append_AddsAtTheRequiredOffset()
    {
        await Files.AppendAsync(At("log"), "ab"u8.ToArray(), new() { Offset = 0 });
        await Files.AppendAsync(At("log"), "cd"u8.ToArray());

        await FailsAsync(ErrorCode.PreconditionFailed, Files.AppendAsync(At("log"), "x"u8.ToArray(), new() { Offset = 2 }));
        Assert.Equal("abcd"u8.ToArray(), await Files.ReadAllBytesAsync(At("log")));
    }

    [ContractFact]
    public async Task List_MergesFilesAndDirectories_InByteOrder()
    {
        await Task.WhenAll(((string[])["a", "a-b", "a/b", "a/c/d", "\uFFFD/x", "😀"]).Select(name => Files.WriteAsync(At(name), Bytes(1)).AsTask()));

        Assert.Equal(["a", "a-b", "a/", "\uFFFD/", "😀"], await ListAsync(new() { Delimiter = "/" }));
        Assert.Equal(["a", "a-b", "a/", "\uFFFD/", "😀"], await ListAsync(new() { Delimiter = "/", PageSize = 2 }));
    }

    [ContractFact]
    public async Task DeletedFiles_AreListedAndRestored()
    {
        await Files.WriteAsync(At("d/small"), Bytes(3));
        await Files.WriteAsync(At("d/large"), Bytes(PartBytes));
        await Files.WriteAsync(At("d2"), Bytes(3));

        Assert.Equal(new DeletePrefixOutcome(2, IsAsExpected: false), await Files.DeletePrefixAsync(At("d/"), new() { ExpectedCount = 3 }));
        Assert.Equal(new DeletePrefixOutcome(2, IsAsExpected: true), await Files.DeletePrefixAsync(At("d/")));
        Assert.Equal(["d2"], await ListAsync());
        Assert.Equal(["d/large", "d/small"], await ListAsync(new() { ListsDeleted = true }));
        await Files.UndeleteAsync(At("d/large"));
        Assert.Equal(Bytes(PartBytes), await Files.ReadAllBytesAsync(At("d/large")));
    }

    [ContractFact]
    public async Task Upload_IsResumed_AndReplacesOnlyThePartsThatDiffer()
    {
        var bytes = Bytes(3 * PartBytes);
        var begun = await Files.BeginUploadAsync(At("a"));
        var kept = await begun.WritePartAsync(1, bytes.AsMemory(0, PartBytes));
        await begun.WritePartAsync(2, new byte[PartBytes]);
        await begun.WritePartAsync(9, Bytes(1));

        var resumed = (await Files.ResumeUploadAsync(begun.Id, InParts))!;
        await resumed.WriteAsync(new MemoryStream(bytes));

        Assert.Equal(kept.Modified, (await resumed.ListPartsAsync())[0].Modified);
        Assert.Equal(At("a"), (await resumed.CommitAsync()).File.Path);
        Assert.Equal(bytes, await Files.ReadAllBytesAsync(At("a")));
        Assert.Null(await Files.ResumeUploadAsync(begun.Id));
        Assert.False(await begun.AbortAsync());
    }

    [ContractFact]
    public async Task Watch_ReportsFiles_ButNotRecords()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await Files.WriteAsync(At("a"), Bytes(3));
        List<string> seen = [];

        await foreach (var next in Files.WatchAsync(_root, new() { Initial = true }, timeout.Token))
        {
            seen.AddRange(next.Changes.Select(change => $"{change.Kind} {change.Path} {change.File?.Path} {change.File?.Size}"));
            if (next.Kind == WatchEventKind.Listed)
            {
                await Store.PutAsync(At("a"), "record").ThrowIfNotApplied();
                await Files.DeleteAsync(At("a"));
            }

            if (seen.Count == 2)
            {
                break;
            }
        }

        Assert.Equal([$"Put {At("a")} {At("a")} 3", $"Delete {At("a")}  "], seen);
    }

    [ContractFact]
    public async Task FormerHolder_ChangesNoFile()
    {
        var held = await Store.AcquireLockAsync(At("lock"));
        var fenced = held.Store.Files;
        await fenced.WriteAsync(At("a"), Bytes(3));
        await using var upload = await fenced.CreateAsync(At("a"), InParts);
        await upload.WriteAsync(Bytes(2 * PartBytes));
        await held.ReleaseAsync();

        await FailsAsync(ErrorCode.LockLost, upload.CommitAsync());
        await FailsAsync(ErrorCode.LockLost, fenced.WriteAsync(At("a"), Bytes(4)));
        await FailsAsync(ErrorCode.LockLost, fenced.AppendAsync(At("a"), Bytes(4)));
        await FailsAsync(ErrorCode.LockLost, fenced.MoveAsync(At("a"), At("b")));
        await FailsAsync(ErrorCode.LockLost, fenced.CopyAsync(At("a"), At("b")));
        await FailsAsync(ErrorCode.LockLost, fenced.DeleteAsync(At("a")));
        await FailsAsync(ErrorCode.LockLost, fenced.DeletePrefixAsync(_root));
        await FailsAsync(ErrorCode.LockLost, held.Store.Transact().DeleteFile(At("a")).CommitAsync());
        Assert.Equal(Bytes(3), await Files.ReadAllBytesAsync(At("a")));
    }

    [ContractFact]
    public async Task File_EndsWithItsLease()
    {
        await using (var lease = await Store.GrantLeaseAsync(TimeSpan.FromMinutes(1)))
        {
            Assert.Equal(lease.Id, (await Files.WriteAsync(At("a"), Bytes(2 * PartBytes), InParts with { Lease = lease.Id })).File.Lease);
        }

        await Until.TrueAsync("the file is gone", async () => await Files.GetInfoAsync(At("a")) is null);
    }

    [ContractFact]
    public async Task Namespace_HasItsOwnFiles()
    {
        var name = TestKeys.Unique();
        var inner = Store.Namespace(name).StartSession().Namespace("n").Files;
        await Files.WriteAsync($"~{name}/~n/", Bytes(0));
        var outside = await Files.BeginUploadAsync(At("a"));

        Assert.Equal("a", (await inner.WriteAsync("a", Bytes(3))).File.Path);

        Assert.Equal(["a"], await inner.ListAsync().Select(entry => entry.Path).ToListAsync());
        Assert.Equal(Bytes(3), await inner.ReadAllBytesAsync("a"));
        Assert.Equal(Bytes(3), await Files.ReadAllBytesAsync($"~{name}/~n/a"));
        Assert.Null(await inner.ResumeUploadAsync(outside.Id));
        Assert.Throws<ArgumentException>(() => Store.Namespace(name).Transact().Commit(outside));
    }

    [ContractFact]
    public async Task Transaction_ChangesFilesAndRecordsTogether_OrNothing()
    {
        await Files.WriteAsync(At("old"), Bytes(1));
        await Files.WriteAsync(At("junk"), Bytes(1));
        var upload = await Files.BeginUploadAsync(At("new"), InParts with { Condition = WriteCondition.NotExists });
        await upload.WriteAsync(new MemoryStream(Bytes(PartBytes + 1)));
        TransactionBuilder Build() => Store.Transact().Commit(upload).MoveFile(At("old"), At("moved")).DeleteFile(At("junk")).Put(At("state"), "done");

        Assert.IsType<WriteOutcome.PreconditionFailed>(await Build().WhenFile(At("old"), WriteCondition.NotExists).CommitAsync());
        Assert.Equal(["junk", "old"], await ListAsync());
        var applied = await Build().WhenFile(At("old"), WriteCondition.Exists).CommitAsync().ThrowIfNotApplied();

        Assert.Equal([OperationOutcome.Created, OperationOutcome.Created, OperationOutcome.Deleted, OperationOutcome.Created], applied.Operations.ToArray());
        Assert.Equal(["moved", "new"], await ListAsync());
        Assert.Equal("done", await Store.GetTextAsync(At("state")));
        await Store.Transact().MoveFile(At("new"), At("alone")).CommitAsync().ThrowIfNotApplied();
        Assert.Equal(Bytes(PartBytes + 1), await Files.ReadAllBytesAsync(At("alone")));
    }

    [ContractFact]
    public async Task Transact_RepeatsTheRound_WhenAFileThatItReadChanges()
    {
        await Files.WriteAsync(At("in"), Bytes(1));
        var (upload, rounds) = (await Files.BeginUploadAsync(At("out")), 0);
        await upload.WriteAsync(new MemoryStream(Bytes(4)));

        await Store.TransactAsync(async tx =>
        {
            var input = await tx.GetFileInfoAsync(At("in"));
            tx.Commit(upload);
            tx.Put(At("size"), $"{input?.Size}");
            if (input is not null)
            {
                tx.MoveFile(At("in"), At("done"));
                Assert.Throws<ArgumentException>(() => tx.DeleteFile(At("done")));
                _ = ++rounds == 1 ? (await Files.WriteAsync(At("in"), Bytes(2))).Created : await Files.DeleteAsync(At("in"));
            }
        });

        Assert.Equal((2, ""), (rounds, await Store.GetTextAsync(At("size"))));
        Assert.Equal(["out"], await ListAsync());
    }

    [ContractFact]
    public async Task Provider_FollowsChanges()
    {
        await using var provider = await Files.CreateFileProviderAsync(_root);
        var token = provider.Watch("**/*.txt");

        await Files.WriteAsync(At("d/a.txt"), "text"u8.ToArray());

        await Until.TrueAsync("the token has fired", () => token.HasChanged);
        Assert.Equal("text", Encoding.UTF8.GetString(await ReadToEndAsync(provider.GetFileInfo("/d/a.txt").CreateReadStream())));
    }

    private static byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    private static async Task<byte[]> ReadToEndAsync(Stream stream)
    {
        using var all = new MemoryStream();
        await stream.CopyToAsync(all);
        return all.ToArray();
    }

    private static async Task FailsAsync<T>(ErrorCode code, ValueTask<T> call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<StoreException>(call.AsTask)).Code);

    private string At(string name) => _root + name;

    private ValueTask<List<string>> ListAsync(FileListOptions? options = null) =>
        Files.ListAsync(_root, options).Select(entry => entry.Path[_root.Length..]).ToListAsync();
}
