using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Requests;
using static OrleansStore.Files.Tests.Requests.FileCalls;

namespace OrleansStore.Files.Tests.Requests;

public sealed class VersionTests : IDisposable
{
    private const string Directory = "docs/";
    private const string Path = Directory + "a";

    private readonly FileCalls _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, FileLimits.MaxPathBytes - 5)]
    public void RandomChanges_AgreeWithAStack_AndLeaveNoBlocks(int seed, int keyLength)
    {
        var (random, path, isSuspended) = (new Random(seed), Directory + new string('k', keyLength), false);

        // The newest version comes first. A delete marker has the size 0.
        List<(VersionId Id, long Size)> stack = [(VersionId.Null, _store.Put(path, Bytes(Block)).File.Size)];
        SetRule(new());
        for (var step = 1; step <= 150; step++)
        {
            switch (random.Next(8))
            {
                case 0:
                    SetRule(new(isSuspended = !isSuspended));
                    break;
                case 1:
                    Push(VersionId.OfMarker(_store.Run(new DeleteFileRequest(path, FileTerms.None) { AlwaysMarks = true }).File.Revision), size: 0);
                    break;
                case 2 or 3 when stack.Count > 0 && stack[random.Next(stack.Count)] is var chosen:
                    _store.Run(new DeleteVersionRequest(path, chosen.Id), through: 2);
                    stack.Remove(chosen);
                    break;
                default:
                    var file = _store.Put(path, Bytes(step + (random.Next(2) * Block / 2))).File;
                    Push(VersionId.OfFile(file.Revision), file.Size);
                    break;
            }

            var listed = List();
            Assert.Equal(stack, listed.Select(static each => (each.Version.Id, each.Size)));
            Assert.Equal(listed.Take(1), listed.Where(static each => each.Versioning!.IsLatest));
            Assert.Equal(stack.FirstOrDefault().Size, _store.Info(path)?.Size ?? 0);
        }

        _store.AwaitOnlyLiveBlocks(stack.Count(static each => each.Size > Block / 2));
        Assert.All(List().Where(static each => each.Size > 0), each => Assert.Equal(Bytes((int)each.Size), _store.Read(path, version: each.Revision)));

        void Push(VersionId number, long size)
        {
            stack.RemoveAll(each => isSuspended && each.Id == VersionId.Null);
            stack.Insert(0, (isSuspended ? VersionId.Null : number, size));
        }
    }

    [Theory]
    [InlineData("prefix")]
    [InlineData("move")]
    [InlineData("transaction")]
    [InlineData("expiry")]
    public void LockedVersion_SurvivesTheEndOfItsName(string end)
    {
        SetRule(new(IsLocked: true, DefaultMode: RetentionMode.Compliance, Period: 1));
        var file = _store.Put(Path, Bytes(Block), new() { Expiry = end == "expiry" ? Expiry.After(TimeSpan.FromSeconds(5)) : default }).File;
        _store.Put("other", Bytes(1));

        _ = end switch
        {
            "prefix" => _store.Run(new DeleteFilesRequest(new(NamespaceId.Files, "d"u8.ToArray()))),
            "move" => _store.Run(new MoveFileRequest("other", Path, null, FileTerms.None)),
            "transaction" => _store.Run(new FileTransactionRequest([], [new FileStep.Delete(Path), new FileStep.Delete("other")], default, default, 1024)),
            _ => default(object),
        };
        _store.RunFor(3 * History);

        Assert.NotEqual(file.Revision, _store.Info(Path)?.Revision);
        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(new DeleteVersionRequest(Path, file.Version.Id) { Overrides = true }));
        Assert.Equal(ErrorCode.PreconditionFailed, _store.Refuse(new DeleteKeyspaceRequest(Keyspace, abandons: true)));
        Assert.Equal(Bytes(Block), _store.Read(Path, version: file.Revision));
        Assert.True(_store.Run(new DeleteKeyspaceRequest(Keyspace, abandons: false) { DestroysLockedFiles = true }));
    }

    [Fact]
    public void Retention_EndsByTheClockOfTheBucket_AndNotByAFastRouter()
    {
        SetRule(new(IsLocked: true));
        var retention = new VersionStamp { Mode = RetentionMode.Compliance, RetainUntil = new(_store.Time.GetUtcNow().AddMinutes(2).ToUnixTimeMilliseconds()) };
        var id = _store.Run(new PutFileRequest(Path, BodyOf(Bytes(1)), new() { Protection = retention }, FileTerms.None)).File.Version.Id;

        _store.SetSkew(1, TimeSpan.FromMinutes(3));
        Assert.Equal(ErrorCode.Forbidden, _store.Refuse(new DeleteVersionRequest(Path, id)));
        _store.Run(new UpdateFileRequest(Path, static file => FileDescription.Of(file) with { Protection = default(VersionStamp) }, FileTerms.None));
        Assert.Equal(retention.RetainUntil, _store.Info(Path)!.Version.RetainUntil);
        _store.RunFor(TimeSpan.FromMinutes(2));
        _store.Run(new DeleteVersionRequest(Path, id));

        Assert.Empty(List());
    }

    [Fact]
    public void Undelete_RemovesTheMarkers_OrCopiesTheNamedVersion()
    {
        SetRule(new());
        var (first, second) = (_store.Put(Path, Bytes(Block)).File, _store.Put(Path, Bytes(2)).File);
        Assert.Equal(ErrorCode.FileChanged, _store.Refuse(new MoveFileRequest(Path, "away", null, FileTerms.None)));
        Assert.Equal(ErrorCode.FileChanged, _store.Refuse(new AppendFileRequest(Path, BodyOf(Bytes(1)), null, FileDescription.None, FileTerms.None)));
        _store.Run(new DeleteFileRequest(Path, FileTerms.None));
        _store.Run(new DeleteFileRequest(Path, FileTerms.None) { AlwaysMarks = true });
        Assert.Equal(ErrorCode.NotFound, _store.Refuse(new DeleteFileRequest(Path, FileTerms.None)));
        _store.RunFor(3 * History);

        _store.Run(new UndeleteFileRequest(Path, version: null, FileTerms.None));
        var third = _store.Run(new UndeleteFileRequest(Path, first.Revision, FileTerms.None)).File;

        Assert.Equal([third.Revision, second.Revision, first.Revision], List().Select(static each => each.Revision));
        Assert.Equal(Bytes(Block), _store.Read(Path));
    }

    [Fact]
    public void Quota_CountsOldVersions_UntilTheyAreDeleted()
    {
        SetRule(new());
        _store.Run(new PutKeyspaceRequest(new(Keyspace) { Policy = new() { QuotaFileBytes = 2 * Block } }));
        var first = _store.Put(Path, Bytes(Block)).File;
        _store.Put(Path, Bytes(Block));

        Assert.Equal(ErrorCode.QuotaExceeded, _store.Refuse(PutOf(Path, Bytes(Block))));
        _store.Run(new DeleteVersionRequest(Path, first.Version.Id));
        _store.RunFor(TimeSpan.FromSeconds(10));
        _store.Put(Path, Bytes(Block));
    }

    [Fact]
    public void AboveTheQuota_MarkersForMissingFilesAreRefused_ButDeletionsAndHoldsWork()
    {
        _store.Put(Path, Bytes(1));
        SetRule(new(IsLocked: true));
        _store.Run(new PutKeyspaceRequest(new(Keyspace) { Policy = new() { QuotaBytes = 1 } }));
        var delete = () => new DeleteFileRequest(Path, FileTerms.None) { AlwaysMarks = true };

        _store.Run(new ProtectionChange(Mode: null, RetainUntil: null, HasLegalHold: true, BypassesGovernance: false).ToRequest(Path, version: null));
        _store.Run(delete());

        Assert.Equal(ErrorCode.QuotaExceeded, _store.Refuse(delete()));
        Assert.Equal([false, true], List().Select(static each => each.Version.HasLegalHold));
    }

    [Fact]
    public void Transaction_ThatFindsNoFile_ChangesNoVersion()
    {
        _store.Put(Path, Bytes(1));
        SetRule(new());
        _store.Run(new DeleteFileRequest(Path, FileTerms.None));
        SetRule(new(IsSuspended: true));
        var before = List().ConvertAll(static each => each.Version);

        _store.Run(new FileTransactionRequest([], [new FileStep.Delete(Path)], default, default, 1024));

        Assert.Equal(before, List().Select(static each => each.Version));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void DeletionByPrefix_PassesOverTheMarkersThatStay(bool isFenced)
    {
        var setting = new string('x', 40_000);
        for (var i = 0; i < 40; i++)
        {
            _store.Put($"test-{i}/", []);
            _store.Run(new UpdateFileRequest($"test-{i}/", marker => FileDescription.Of(marker).WithHeader("rules", setting), FileTerms.None));
            _store.Put($"test-{i}/file", Bytes(1));
        }

        var token = _store.Run(new AcquireLockRequest(Keyspace, StoreKey.FromText("lock"), TimeSpan.FromMinutes(1), default, _store.Time)).Value;
        var result = _store.Run(new DeleteFilesRequest(new(NamespaceId.Files, "test-"u8.ToArray()) { Locks = isFenced ? [token] : [] }));

        Assert.Equal((40, null), (result.Count, result.Next));
        Assert.Equal(40, _store.Run(new ListFilesRequest("test-")).Items.Length);
    }

    [Fact]
    public void EveryReportedRevision_ReadsItsVersion_AndNoOther()
    {
        List<Revision> reported = [_store.Put(Path, Bytes(Block)).File.Revision];
        SetRule(new());
        Update();
        var other = _store.Put(Path, Bytes(2)).File;
        _store.Run(new DeleteVersionRequest(Path, other.Version.Id));
        reported.Add(_store.Info(Path)!.Revision);
        _store.Run(new DeleteFileRequest(Path, FileTerms.None));
        reported.Add(_store.Run(new UndeleteFileRequest(Path, version: null, FileTerms.None)).File.Revision);
        Update();
        Update();
        _store.Put(Path, Bytes(3));
        _store.RunFor(3 * History);
        _store.Put(Path, Bytes(4));

        Assert.All(reported, revision => Assert.Equal(Bytes(Block), _store.Read(Path, version: revision)));
        Assert.Equal(ErrorCode.Compacted, _store.Refuse(new OpenFileRequest(Path, version: other.Revision)));

        void Update() => reported.Add(_store.Run(new UpdateFileRequest(Path, FileDescription.Of, FileTerms.None) { KeepsTime = true }).File.Revision);
    }

    [Fact]
    public void TimesOfVersions_NeverFall_WhenClocksDiffer()
    {
        SetRule(new());
        _store.SetSkew(1, TimeSpan.FromMinutes(3));
        _store.Put(Path, Bytes(1));
        _store.Run(PutOf(Path, Bytes(2)), through: 2);
        _store.Run(new DeleteFileRequest(Path, FileTerms.None), through: 2);
        _store.Run(PutOf(Path, Bytes(3)), through: 3);

        var times = List().ConvertAll(static each => each.Versioning!.Since);
        Assert.Equal(times.OrderDescending(), times);
    }

    [Fact]
    public void Lock_Stays_ExactlyIfAConcurrentPutIsRetained()
    {
        HashSet<bool> outcomes = [];
        for (var delay = 0; outcomes.Count < 2; delay++)
        {
            var (directory, held) = ($"vault-{delay}/", new FileDescription { Protection = new() { HasLegalHold = true } });
            _store.Run(new SetVersionRuleRequest(directory, new(IsLocked: true)));
            var removal = _store.Start(new SetVersionRuleRequest(directory, rule: null));
            _store.RunFor(TimeSpan.FromMilliseconds(delay * delay));
            var put = _store.Start(new PutFileRequest($"{directory}a", BodyOf(Bytes(1)), held, FileTerms.None), through: 2);
            _store.RunUntil(() => removal.IsCompleted && put.IsCompleted);
            _store.RunFor(TimeSpan.FromSeconds(1));

            var isKept = put.IsCompletedSuccessfully;
            Assert.Equal((isKept, isKept), (removal.IsFaulted, _store.Info($"{directory}a") is not null));
            Assert.Equal(isKept ? new(IsLocked: true) : null, _store.Run(new GetVersionRuleRequest(directory)));
            outcomes.Add(isKept);
        }
    }

    [Fact]
    public void Put_CancelsARemovalOfTheLock_ThatWasInterrupted()
    {
        SetRule(new(IsLocked: true) { IsClosing = true });

        _store.Put(Path, Bytes(1));

        Assert.Equal(new(IsLocked: true), _store.Run(new GetVersionRuleRequest(Directory)));
    }

    [Fact]
    public void SettingsOfABucket_CanChange_WhileNoDataCanBeAdded()
    {
        _store.Put(Directory, []);
        _store.Run(new PutKeyspaceRequest(new(Keyspace) { Policy = new() { QuotaBytes = 1 } }));
        Assert.Equal(ErrorCode.QuotaExceeded, _store.Refuse(PutOf(Path, Bytes(1))));

        _store.Run(new UpdateFileRequest(Directory, static marker => FileDescription.Of(marker).WithHeader("block", "all"), FileTerms.None));

        Assert.Equal("all", _store.Info(Directory)!.Attributes.Headers["block"]);
    }

    [Fact]
    public void Rules_AreDecodedOnlyFromTheirOwnEncoding()
    {
        var rules = default(VersionRules).With("é/", new(IsSuspended: true)).With(Directory, new(false, true, RetentionMode.Governance, 300));
        Assert.Equal(rules, VersionRules.Decode(rules.Encode()));
        var random = new Random(1);
        for (var i = 0; i < 5000; i++)
        {
            var bytes = rules.Encode()[..^random.Next(3)];
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            Assert.True(VersionRules.Decode(bytes) is not { } decoded || (decoded.Count == 2 && decoded.OfDirectory(Directory)?.IsValid() != false));
        }
    }

    [Fact]
    public void Digest_TellsVersionsWithOtherStoredHeadersApart_AndIsKeptByACopy()
    {
        SetRule(new());
        var first = Put(FileDescription.None.WithHeader(PublicAcl.Header, PublicAcl.PublicRead));
        Put(FileDescription.None);
        _store.Run(new UndeleteFileRequest(Path, first, FileTerms.None));

        var digests = List().ConvertAll(static version => version.Versioning!.AttributeDigest);

        Assert.Equal([digests[2], "", digests[2]], digests);
        Assert.NotEmpty(digests[2]!);

        Revision Put(FileDescription description) =>
            _store.Run(new PutFileRequest(Path, new FileBody(Stream.Null) { Length = 0 }, description, FileTerms.None)).File.Revision;
    }

    private void SetRule(VersionRule rule) => _store.Run(new SetVersionRuleRequest(Directory, rule));

    private List<StoreFileInfo> List()
    {
        List<StoreFileInfo> versions = [];
        for (var after = ""; after is not null;)
        {
            // The inverted numbers in the keys may contain the delimiter.
            var page = _store.Run(new ListFilesRequest(Directory) { HasVersions = true, Delimiter = "/", After = after, Limit = 7 }, through: 3);
            versions.AddRange(page.Items);
            after = page.Next;
        }

        return versions;
    }
}
