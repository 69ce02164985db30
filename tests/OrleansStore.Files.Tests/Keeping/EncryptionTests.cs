using OrleansStore.Datacenters.Encryption;
using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Tests.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Testing;
using static OrleansStore.Files.Tests.Keeping.KeptStore;

namespace OrleansStore.Files.Tests.Keeping;

[Trait("Category", "Simulation"), Trait("Category", "Slow"), Trait("Category", "Virtual")]
public sealed class EncryptionTests : IDisposable
{
    private static readonly byte[] Secret = Bytes((2 * Block) + 5000);

    private readonly EncryptionOptions _key = new() { KeyFile = Path.GetTempFileName() };

    public EncryptionTests() => File.WriteAllText(_key.KeyFile!, MasterKeys.NewKey());

    public void Dispose() => File.Delete(_key.KeyFile!);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Encrypted_IsTrueOfFilesUploadsTrashAndLeftovers(int datacenters)
    {
        using var cluster = Start(datacenters, times: Times with { DefaultHistory = TimeSpan.FromHours(1) });
        var revision = cluster.Put(1, "file", Secret).File.Revision;
        cluster.Put(1, "trash", Secret);
        cluster.Execute(1, new DeleteFileRequest("trash", FileTerms.None));
        var upload = new UploadName(cluster.Execute(1, new CreateUploadRequest("parts", FileDescription.None)).Id);
        cluster.Execute(1, new PutPartRequest(upload, 1, FileCalls.BodyOf(Secret)));
        var (path, now) = (Readable(cluster, 1)[0], cluster.ProcessOf(1).Time.GetUtcNow().ToUnixTimeMilliseconds());
        foreach (var name in (string[])["1-1", "2-1.tmp", $"3-1.aside-{now:x}", $"4-{now + 20_000:x}"])
        {
            cluster.DiskOf(1).Put($"{path.Split('.')[0]}.000000000000000{name}", cluster.DiskOf(1).Content(path));
        }

        GiveKey(cluster, 1);
        AwaitEncrypted(cluster, 1);
        cluster.Execute(1, new RotateDataKeyRequest());
        cluster.Restart(1);
        AwaitEncrypted(cluster, 1);

        cluster.Execute(1, new CommitUploadRequest(new UploadCommit(upload), FileTerms.None));
        cluster.Execute(1, new UndeleteFileRequest("trash", null, FileTerms.None));
        Assert.All((string[])["file", "trash", "parts"], name => Assert.Equal(Secret, cluster.Read(datacenters, name)));
        Assert.Equal(revision, cluster.Execute(1, new ListFilesRequest("file")).Items[0].Revision);
        Assert.Equal(0, cluster.Check().FaultCount);
    }

    [Fact]
    public void Plaintext_NeverReachesAnEmptyDatacenterWithAKey_ByRepairOrByPut()
    {
        using var cluster = Start();
        cluster.Put(1, "old", Secret);
        Assert.NotEmpty(Readable(cluster, 3));

        // Nothing is deleted on the new disk, so any plaintext that reaches it stays.
        var disk = new MemoryDisk(5) { Fails = IsDeletionOfCopy };
        disk.Put("/data/.keep", []);
        cluster.Configure(3, own => own with { Encryption = _key });
        cluster.Restart(3, disk);
        cluster.Put(1, "new", Secret);
        cluster.Await("1 2 3", () => cluster.Places());

        AwaitEncrypted(cluster, 3);
        Assert.Equal(Secret, cluster.Read(3, "old"));
    }

    [Fact]
    public void Put_ThatBeganBeforeTheKey_IsCountedAndReplaced()
    {
        using var cluster = Start();
        var resume = new TaskCompletionSource();
        using var body = new ScriptedBody(Secret, 10_000, () => resume.Task);
        var put = cluster.Begin(1, () => cluster.ExecuteAsync(1, new PutFileRequest("a", new(body), FileDescription.None, FileTerms.None)));
        cluster.RunUntil(() => body.Position >= 10_000);
        GiveKey(cluster, 3);
        cluster.AwaitDisks();
        AwaitEncrypted(cluster, 3);

        cluster.DiskOf(3).Fails = IsDeletionOfCopy;
        resume.SetResult();
        cluster.Finish(put);
        cluster.World.RunFor(TimeSpan.FromSeconds(15));
        Assert.Equal((EncryptionState.Encrypting, 1), (Status(cluster, 3).State, Status(cluster, 3).PlaintextBlocks));

        cluster.DiskOf(3).Fails = null;
        AwaitEncrypted(cluster, 3);
        Assert.Equal(Secret, cluster.Read(3, "a"));
    }

    [Fact]
    public void Read_Continues_WhenItsBlocksAreReplaced()
    {
        using var cluster = Start();
        cluster.Put(1, "a", Secret);
        using var file = cluster.Execute(1, new OpenFileRequest("a"))!;
        var resume = new TaskCompletionSource();
        List<byte> read = [];
        var reading = cluster.Begin(1, async () =>
        {
            await foreach (var piece in file.ReadAsync(0, Secret.Length, CancellationToken.None))
            {
                read.AddRange(piece.Span);
                await resume.Task;
            }

            return read.ToArray();
        });
        cluster.RunUntil(() => read.Count > 0);

        GiveKey(cluster, 3);
        AwaitEncrypted(cluster, 3);
        resume.SetResult();

        Assert.Equal(Secret, cluster.Finish(reading));
    }

    [Fact]
    public void DamagedBlock_StallsTheEncryption_UntilItsFileIsDeleted()
    {
        using var cluster = Start(datacenters: 1);
        cluster.Put(1, "a", Secret);
        cluster.Damage(cluster.CopiesOf("a")[0], frame: 1);

        GiveKey(cluster, 1);
        cluster.Await(true, () => Status(cluster, 1) is { State: EncryptionState.Encrypting, PlaintextBlocks: 1, PlaintextBytes: Block, Problem: not null });

        cluster.Execute(1, new DeleteFileRequest("a", FileTerms.None));
        AwaitEncrypted(cluster, 1);
    }

    [Fact]
    public void AbsentDisk_StallsTheEncryption_UntilItIsBack()
    {
        using var cluster = Start(disks: 2);
        cluster.Put(1, "a", Secret);
        cluster.Await(6, () => cluster.RecordsOf(ContentKind.Disk).Count);
        cluster.Stop(3);
        cluster.Configure(3, own => own with { Encryption = _key });
        cluster.Start(3, own => own with { Blocks = OptionsFor() });
        cluster.World.RunFor(2 * Times.AbsenceTime);

        Assert.Equal(EncryptionState.Encrypting, Status(cluster, 3).State);
        Assert.Contains("is absent and may hold plaintext", Status(cluster, 3).Problem, StringComparison.Ordinal);
        Assert.NotEmpty(Readable(cluster, 3));

        cluster.Restart(3);
        AwaitEncrypted(cluster, 3);
    }

    private static bool IsDeletionOfCopy(DiskOperation call) =>
        call.Kind == DiskOperationKind.Delete && call.Path.Contains("/blocks/", StringComparison.Ordinal);

    private static EncryptionStatus Status(VirtualCluster cluster, int number) => cluster.Execute(number, new EncryptionStatusRequest());

    private static List<string> Readable(VirtualCluster cluster, int number) => cluster.CopyFilesOf(number).FindAll(path =>
        Secret.Chunk(Block).Any(block => cluster.DiskOf(number).Content(path).AsSpan().IndexOf(block.AsSpan(0, 32)) >= 0));

    private static void AwaitEncrypted(VirtualCluster cluster, int number)
    {
        cluster.Await(EncryptionState.Encrypted, () => Status(cluster, number).State);
        Assert.Empty(Readable(cluster, number));
    }

    private void GiveKey(VirtualCluster cluster, int number)
    {
        cluster.Configure(number, own => own with { Encryption = _key });
        cluster.Restart(number);
    }
}
