using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Status;
using static OrleansStore.Files.Tests.Requests.FileCalls;

namespace OrleansStore.Files.Tests.Requests;

[Trait("Category", "Simulation")]
public sealed class PolicyTests : IDisposable
{
    private const string Tenant = "tenant";
    private const int Quota = 1_000_000;

    private readonly VirtualCluster _cluster = new();

    public PolicyTests() => _cluster.PutKeyspace(new KeyspaceWish(Tenant) { Buckets = 2, Policy = new KeyspacePolicy { QuotaFileBytes = Quota } });

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void DefaultTimeToLive_EndsFiles_ButNoMarker()
    {
        Change(new KeyspacePolicy { DefaultTimeToLive = TimeSpan.FromSeconds(5) });
        string[] paths = ["logs/", "logs/day/", "logs/empty"];
        Array.ForEach(paths, path => Run(PutOf(path, [])));
        Run(PutOf("brief/", [], new FileTerms { Expiry = Expiry.After(TimeSpan.FromSeconds(5)) }));

        _cluster.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(paths[..2], Run(new ListFilesRequest("")).Items.Select(static file => file.Path));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, Quota + (64 << 10))]
    public void Put_IsRefusedEarly_WhenItDoesNotFit(bool announcesSize, int maxBytesRead)
    {
        using var stream = new MemoryStream(Bytes(3 * Quota));

        Refuse(new PutFileRequest("a", new FileBody(stream) { Length = announcesSize ? stream.Length : null }, FileDescription.None, FileTerms.None));

        Assert.InRange(stream.Position, 0, maxBytesRead);
        Run(PutOf("a", Bytes(Quota)));
        Refuse(PutOf("b", Bytes(1)));
    }

    [Fact]
    public void Parts_CountOnceInEveryDatacenter_UntilTheirUploadEnds()
    {
        var (aborted, committed) = (Upload("a"), Upload("b"));
        Run(Part(aborted, 1, 600_000));
        Run(Part(aborted, 1, 600_000));
        Refuse(Part(aborted, 2, 600_000));
        Refuse(PutOf("c", Bytes(600_000)), through: 2);

        Run(new AbortUploadRequest(aborted));
        Run(Part(committed, 1, 600_000));
        Run(new CommitUploadRequest(new UploadCommit(committed), FileTerms.None));
        Run(PutOf("c", Bytes(400_000)), through: 2);
    }

    [Fact]
    public void ConcurrentPuts_ShareTheQuota()
    {
        var puts = Enumerable.Range(0, 6).Select(i => _cluster.Begin(1, () => _cluster.ExecuteAsync(1, PutOf($"f{i}", Bytes(400_000)), Tenant))).ToList();
        _cluster.RunUntil(() => puts.TrueForAll(static put => put.IsCompleted));

        Assert.Equal(2, puts.Count(static put => put.IsCompletedSuccessfully));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RunningWrite_IsRefused_WhenAnotherDatacenterHasUsedTheQuota(bool isPart)
    {
        var (upload, resume) = (Upload("a"), new TaskCompletionSource());
        using var stream = new ScriptedBody(Bytes(600_000), 10_000, () => resume.Task);
        var body = new FileBody(stream) { Length = stream.Length };
        Task write = isPart
            ? _cluster.Begin(1, () => _cluster.ExecuteAsync(1, new PutPartRequest(upload, 1, body), Tenant))
            : _cluster.Begin(1, () => _cluster.ExecuteAsync(1, new PutFileRequest("a", body, FileDescription.None, FileTerms.None), Tenant));
        _cluster.RunUntil(() => stream.Position >= 10_000);

        Run(PutOf("b", Bytes(600_000)), through: 2);
        resume.SetResult();
        _cluster.RunUntil(() => write.IsCompleted);

        Assert.Equal(ErrorCode.QuotaExceeded, Assert.IsType<StoreException>(write.Exception?.InnerException).Code);
    }

    [Fact]
    public void CopyAppendAndUndelete_AreRefused_WhenTheyDoNotFit()
    {
        Run(PutOf("deleted", Bytes(600_000)));
        Run(new DeleteFileRequest("deleted", FileTerms.None));
        Run(PutOf("a", Bytes(600_000)));

        Refuse(new CopyFileRequest("a", "b", null, null, FileTerms.None));
        Refuse(new AppendFileRequest("a", BodyOf(Bytes(500_000)), null, FileDescription.None, FileTerms.None));
        Refuse(new UndeleteFileRequest("deleted", null, FileTerms.None));
    }

    [Fact]
    public void Put_IsNotAdmitted_WhenTheFirstMeasurementFails()
    {
        Run(PutOf("a", Bytes(Quota)), through: 2);
        _cluster.Kill(2);
        _cluster.Kill(3);
        _cluster.World.RunFor(TimeSpan.FromSeconds(5));

        Assert.Matches("quota cannot be checked", Assert.Throws<StoreException>(() => Run(PutOf("b", Bytes(100_000)))).Message);

        _cluster.Start(2);
        _cluster.World.RunFor(TimeSpan.FromSeconds(10));
        Refuse(PutOf("b", Bytes(100_000)));
    }

    [Fact]
    public void SmallerReplacement_Succeeds_AboveTheQuota()
    {
        Run(PutOf("a", Bytes(Quota)));
        Change(new KeyspacePolicy { QuotaFileBytes = 1000 });
        _cluster.World.RunFor(TimeSpan.FromSeconds(10));

        Run(PutOf("a", Bytes(900_000)));
        Run(new PutFileRequest("a", new FileBody(new MemoryStream(Bytes(800_000))), FileDescription.None, FileTerms.None));
        Refuse(PutOf("a", Bytes(800_001)));
        var upload = Upload("a");
        Run(Part(upload, 1, 500_000));
        Refuse(Part(Upload("a"), 1, 500_000));
        Run(new CommitUploadRequest(new UploadCommit(upload), FileTerms.None));

        Assert.Equal(Bytes(500_000), _cluster.Read(2, "a", Tenant));
    }

    private static PutPartRequest Part(UploadName upload, int number, int size) => new(upload, number, BodyOf(Bytes(size)));

    private UploadName Upload(string path) => new(Run(new CreateUploadRequest(path, FileDescription.None)).Id);

    private void Change(KeyspacePolicy policy) => _cluster.PutKeyspace(new KeyspaceWish(Tenant) { Policy = policy });

    private T Run<T>(StoreRequest<T> request, int through = 1) => _cluster.Execute(through, request, Tenant);

    private void Refuse<T>(StoreRequest<T> request, int through = 1) =>
        Assert.Equal(ErrorCode.QuotaExceeded, Assert.Throws<StoreException>(() => Run(request, through)).Code);
}
