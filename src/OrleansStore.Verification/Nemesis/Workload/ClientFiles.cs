using OrleansStore.Client;
using OrleansStore.Verification.Files;

namespace OrleansStore.Verification.Nemesis.Workload;

/// <summary>The files of a store, through the client library.</summary>
internal sealed class ClientFiles(StoreFiles files) : IFileTarget
{
    private const int MinPartBytes = 1024;

    public async Task<IFileReader?> OpenAsync(string path) => await files.TryOpenReadAsync(path).ConfigureAwait(false) is { } file ? new Reader(file) : null;

    public Task<FileWriteResult> PutAsync(PlannedPut put) => files.WriteAsync(put.Path, put.Bytes, new FileWriteOptions
    {
        Condition = put.Expected is not { } revision ? default : revision == Revision.None ? WriteCondition.NotExists : WriteCondition.RevisionIs(revision),
        TimeToLive = put.TimeToLive,
        PartBytes = Math.Max(MinPartBytes, put.IsInParts ? (put.Bytes.Length / 3) + 1 : put.Bytes.Length),
    }).AsTask();

    public Task<FileWriteResult> AppendAsync(string path, byte[] bytes) => files.AppendAsync(path, bytes).AsTask();

    public Task<FileWriteResult> MoveAsync(string source, string target) => files.MoveAsync(source, target).AsTask();

    public Task<FileWriteResult> UndeleteAsync(string path, Revision version) =>
        files.UndeleteAsync(path, new FileUndeleteOptions { Revision = version }).AsTask();

    public Task<bool> DeleteAsync(string path) => files.DeleteAsync(path).AsTask();

    private sealed class Reader(StoreFileReadStream stream) : IFileReader
    {
        public StoreFileInfo Info => stream.Info;

        public async Task<byte[]> ReadAsync(long offset, int count)
        {
            var bytes = new byte[count];
            stream.Position = offset;
            var read = await stream.ReadAtLeastAsync(bytes, count, throwOnEndOfStream: false).ConfigureAwait(false);
            return read == count ? bytes : bytes[..read];
        }

        public ValueTask DisposeAsync() => stream.DisposeAsync();
    }
}
