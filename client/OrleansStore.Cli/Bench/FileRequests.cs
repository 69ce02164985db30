using System.Text;
using OrleansStore.Client;

namespace OrleansStore.Cli.Bench;

/// <summary>Performs the requests of a benchmark on files. A get reads and verifies the whole file.</summary>
internal static class FileRequests
{
    /// <exception cref="StoreException">The request failed.</exception>
    public static async ValueTask<BenchReply> SendAsync(StoreFiles files, StoreKey key, BenchOperation operation, WriteCondition condition, byte[] content)
    {
        var path = Encoding.UTF8.GetString(key.Bytes.Span);
        if (operation != BenchOperation.Get)
        {
            return BenchReply.Served((await files.WriteAsync(path, content, new FileWriteOptions { Condition = condition })).File.Revision.Value);
        }

        await using var file = await files.OpenReadAsync(path);
        await file.CopyToAsync(Stream.Null);
        return BenchReply.Served(file.Info.Revision.Value);
    }
}
