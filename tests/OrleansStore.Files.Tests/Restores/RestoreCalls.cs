using System.Text;
using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Hosting;
using OrleansStore.Backup.Operations;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Restores;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing;
using OrleansStore.Service.Routing.Keyspaces;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>The calls that tests of restores and rescues make. They go through the first datacenter unless they name another.</summary>
internal static class RestoreCalls
{
    public static KeyspaceRouter RouterOf(this VirtualCluster store, int number) => ((StoreRouter)store[number].Store).DefaultKeyspace;

    /// <summary>The step of the latest operation of a datacenter; null if it is down or has none running.</summary>
    public static string? StepOf(this VirtualCluster store, int number) =>
        store.Running.Contains(number) && BackupService.Of(store.RouterOf(number)).Operations.List() is [{ Ended: null } latest, ..] ? latest.Step : null;

    public static OperationStatus StatusOf(this VirtualCluster store, OperationStatus operation) =>
        BackupService.Of(store.RouterOf(1)).Operations.List().Single(each => each.Id == operation.Id);

    /// <summary>Runs until an operation has ended, and throws its error.</summary>
    public static OperationStatus Await(this VirtualCluster store, OperationStatus operation, int through = 1)
    {
        var operations = BackupService.Of(store.RouterOf(through)).Operations;
        var ended = store.Run(through, () => operations.WaitAsync(operation.Id, Timeout.InfiniteTimeSpan, CancellationToken.None));
        return ended.Error is null ? ended : throw ended.Error;
    }

    public static OperationStatus Perform(this VirtualCluster store, StoreRequest<OperationStatus> request, int through = 1) =>
        store.Await(store.Execute(through, request), through);

    public static BackupId TakeBackup(this VirtualCluster store) => store.Perform(new CreateBackupRequest(null)).Backup!.Value;

    public static OperationStatus Restore(this VirtualCluster store, RestoreSpec spec, int through = 1) => store.Perform(new RestoreRequest(spec), through);

    public static StoreException Refuse(this VirtualCluster store, RestoreSpec spec) => Assert.Throws<StoreException>(() => store.Restore(spec));

    public static Operation PutOf(string key, string value, Expiry expiry = default) =>
        Operation.Put(StoreKey.FromText(key), Encoding.UTF8.GetBytes(value), expiry: expiry);

    public static WriteResult Commit(this VirtualCluster store, Transaction transaction, string? keyspace = null, RequestIdentity id = default) =>
        store.Execute(store.Running.First(), new CommitRequest(transaction, id), keyspace).Result;

    public static Revision Write(this VirtualCluster store, string key, string value, string? keyspace = null)
    {
        var written = store.Commit(Transaction.Of(PutOf(key, value)), keyspace);
        Assert.Equal(WriteStatus.Applied, written.Status);
        return written.Revision;
    }

    /// <summary>Writes the keys <c>key-0</c> and so on, each with its number as the value.</summary>
    public static void Fill(this VirtualCluster store, int count, string? keyspace = null)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(StoreLimits.MaxOperations))
        {
            Assert.Equal(WriteStatus.Applied, store.Commit(new Transaction([], [.. numbers.Select(static i => PutOf($"key-{i}", $"{i}"))]), keyspace).Status);
        }
    }

    public static StoreRecord? Get(this VirtualCluster store, string key, string? keyspace = null, int through = 1)
    {
        var read = store.Execute(through, new GetRequest(StoreKey.FromText(key), ReadConsistency.Linearizable), keyspace).Result;
        Assert.True(read.Status is ReadStatus.Found or ReadStatus.NotFound, $"{read.Status}");
        return read.Record;
    }

    /// <summary>Lists the first page of records as <c>key=value</c>.</summary>
    public static List<string> List(this VirtualCluster store, string? keyspace = null)
    {
        var page = store.Execute(store.Running.First(), new ScanPageRequest(new ScanRequest(NamespaceId.Default, limit: ScanRequest.MaxLimit)), keyspace);
        Assert.Equal(ReadStatus.Found, page.Status);
        return [.. page.Records.Select(static record => $"{record.Key.GetText()}={record.GetText()}")];
    }

    /// <summary>Lists the keyspaces, with a star after those that are being restored.</summary>
    public static string Keyspaces(this VirtualCluster store) => string.Join(
        ' ', store.Execute(store.Running.First(), new ListKeyspacesRequest()).Select(static each => each.RestoringFrom is null ? each.Name : $"{each.Name}*"));

    public static LockToken Lock(this VirtualCluster store, string name, string keyspace = "default")
    {
        var request = new AcquireLockRequest(keyspace, StoreKey.FromText(name), TimeSpan.FromMinutes(10), default, store.ProcessOf(1).Time);
        var reply = store.Execute(1, request, keyspace);
        Assert.Equal(CoordinationStatus.Ok, reply.Status);
        return reply.Value;
    }
}
