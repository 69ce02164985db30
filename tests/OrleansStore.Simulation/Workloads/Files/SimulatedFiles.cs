using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Files.Uploads;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Simulation.Cluster;
using OrleansStore.Verification.Files;

namespace OrleansStore.Simulation.Workloads.Files;

/// <summary>The files of a simulated store, as one client reaches them through its datacenter.</summary>
/// <remarks>Half of the writes have an idempotency key. If their outcome is unknown, they are repeated through the next datacenter.</remarks>
internal sealed class SimulatedFiles(SimCluster cluster, int home, SplitMix64 random) : IFileTarget
{
    public const string Keyspace = "files";

    private const int MaxRepeats = 3;

    public async Task<IFileReader?> OpenAsync(string path)
    {
        var through = cluster.AtAddress(home);
        var process = through.Process;
        return await SendAsync(through, new OpenFileRequest(path), mayWrite: false) is { } file ? new Reader(through, process, file) : null;
    }

    public Task<FileWriteResult> PutAsync(PlannedPut put)
    {
        var terms = new FileTerms
        {
            MustNotExist = put.Expected == Revision.None,
            RevisionIn = put.Expected is { Value: > 0 } revision ? [revision] : null,
            Expiry = put.TimeToLive is { } timeToLive ? Expiry.After(timeToLive) : default,
        };
        return put.IsInParts
            ? UploadAsync(put, terms)
            : ChangeAsync(terms, keyed => new PutFileRequest(put.Path, BodyOf(put.Bytes, put.BreaksOffAt), FileDescription.None, keyed));
    }

    public Task<FileWriteResult> AppendAsync(string path, byte[] bytes) =>
        ChangeAsync(FileTerms.None, terms => new AppendFileRequest(path, BodyOf(bytes), offset: null, FileDescription.None, terms));

    public Task<FileWriteResult> MoveAsync(string source, string target) =>
        ChangeAsync(FileTerms.None, terms => new MoveFileRequest(source, target, sourceRevision: null, terms));

    public Task<FileWriteResult> UndeleteAsync(string path, Revision version) =>
        ChangeAsync(FileTerms.None, terms => new UndeleteFileRequest(path, version, terms));

    public async Task<bool> DeleteAsync(string path)
    {
        try
        {
            await ChangeAsync(FileTerms.None, terms => new DeleteFileRequest(path, terms));
            return true;
        }
        catch (StoreException missing) when (missing.Code == ErrorCode.NotFound)
        {
            return false;
        }
    }

    private FileBody BodyOf(byte[] bytes, int? breaksOffAt = null) =>
        new(breaksOffAt is { } end ? new BrokenStream(bytes[..end]) : new MemoryStream(bytes)) { Length = random.Next(2) == 0 ? bytes.Length : null };

    private async Task<FileWriteResult> UploadAsync(PlannedPut put, FileTerms terms)
    {
        var (cut, noise) = (random.Next(put.Bytes.Length), ClusterCalls.RandomBytes(1 + random.Next(put.Bytes.Length)));
        var upload = new UploadName((await PrepareAsync(new CreateUploadRequest(put.Path, FileDescription.None))).Id);

        // The blocks of a part that is sent again, and of a part that the commit leaves out, must be collected.
        if (random.Next(2) == 0)
        {
            await PrepareAsync(new PutPartRequest(upload, 1 + random.Next(3), BodyOf(noise)));
        }

        await PrepareAsync(new PutPartRequest(upload, 3, BodyOf(put.Bytes[cut..])));
        if (put.BreaksOffAt is not null && random.Next(2) == 0)
        {
            // The requests that follow must be refused.
            await PrepareAsync(new AbortUploadRequest(upload));
        }

        await PrepareAsync(new PutPartRequest(upload, 1, BodyOf(put.Bytes[..cut], put.BreaksOffAt is { } end ? Math.Min(end, cut) : null)));
        return await ChangeAsync(terms, keyed => new CommitUploadRequest(new UploadCommit(upload) { Parts = [(1, null), (3, null)] }, keyed));
    }

    /// <summary>Sends a step of an upload through any datacenter. Whatever its outcome is, no file changes.</summary>
    private async Task<T> PrepareAsync<T>(StoreRequest<T> request)
    {
        try
        {
            return await SendAsync(cluster.Any(), request, mayWrite: false);
        }
        catch (StoreException unknown) when (unknown.Code == ErrorCode.OutcomeUnknown)
        {
            throw new StoreException(ErrorCode.Unavailable, unknown.Message, isTransient: true);
        }
    }

    private async Task<FileWriteResult> ChangeAsync(FileTerms terms, Func<FileTerms, StoreRequest<FileWriteResult>> create)
    {
        var keyed = random.Next(2) == 0 ? terms : terms with { IdempotencyKey = $"{random.NextUInt64():x}" };
        for (var repeats = 0; ; repeats++)
        {
            try
            {
                return await SendAsync(cluster.AtAddress(home + repeats), create(keyed), mayWrite: true);
            }
            catch (StoreException failure) when (failure.Code == ErrorCode.OutcomeUnknown || (repeats > 0 && failure.IsTransient))
            {
                if (keyed.IdempotencyKey is null || repeats == MaxRepeats)
                {
                    throw new StoreException(ErrorCode.OutcomeUnknown, failure.Message, isTransient: true);
                }
            }
        }
    }

    // An undeletion needs a credential.
    private Task<T> SendAsync<T>(SimDatacenter through, StoreRequest<T> request, bool mayWrite) => request is UndeleteFileRequest
        ? through.CallAsync(store => OperatorConsole.ExecuteAsync(store, request, Keyspace), mayWrite)
        : through.CallAsync(async _ => await cluster.Machines.ExecuteAsync(through.Number, request, Keyspace), mayWrite);

    private sealed class Reader(SimDatacenter datacenter, VirtualProcess process, OpenedFile file) : IFileReader
    {
        public StoreFileInfo Info => file.Info;

        public Task<byte[]> ReadAsync(long offset, int count) => process.IsDead
            ? throw new StoreException(ErrorCode.Unavailable, $"{process.Name} died.", isTransient: true)
            : datacenter.CallAsync(async _ => await file.ReadBytesAsync(offset, count), mayWrite: false);

        // The task never runs if the process has died, so it is not awaited.
        public ValueTask DisposeAsync()
        {
            _ = process.Start(() =>
            {
                file.Dispose();
                return Task.CompletedTask;
            });
            return default;
        }
    }
}
