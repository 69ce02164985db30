using System.Text;
using OrleansStore.Client;
using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.State;

/// <summary>Keeps grain state that does not fit into a record in a file, whose path is the key of the record.</summary>
/// <remarks>
/// One transaction commits the file and writes the record, and both are in one bucket. The value of the record is a random id, which the file has in its
/// metadata. A reader compares the two, because another write can come between its two reads. Revisions could do that too, but a restore does not keep them.
/// </remarks>
internal sealed class StateFiles(ProviderStore store)
{
    private const string IdName = StateLayout.FileIdName;

    public static Operation Delete(StoreKey key) => new TransactionBuilder().DeleteFile(key.GetText()).Build().Operations[0];

    /// <summary>Returns the state that a record refers to; null if its file is missing or belongs to another write.</summary>
    public async Task<BinaryData?> TryReadAsync(StoreItem record, CancellationToken cancellationToken)
    {
        try
        {
            await using var file = await store.Files.TryOpenReadAsync(record.Key.GetText(), options: null, cancellationToken);
            if (file is null || file.Info.Metadata.GetValueOrDefault(IdName) != record.GetText())
            {
                return null;
            }

            var bytes = new byte[file.Length];
            for (var filled = 0; filled < bytes.Length;)
            {
                filled += await file.ReadAsync(bytes.AsMemory(filled), cancellationToken);
            }

            return new BinaryData(bytes);
        }
        catch (StoreException error)
        {
            throw store.Failure($"read the file {record.Key}", error);
        }
    }

    /// <summary>Replaces the file and the record of the first guard, and applies further operations, if all guards hold.</summary>
    /// <returns>The revision of the transaction, or null if a guard failed.</returns>
    public async Task<Revision?> TryWriteAsync(Guard[] guards, BinaryData state, Operation[] further, CancellationToken cancellationToken)
    {
        var (key, id) = (guards[0].Key, Guid.NewGuid().ToString("N"));
        var options = new FileWriteOptions { Metadata = new Dictionary<string, string> { [IdName] = id }, TimeToLive = Timeout.InfiniteTimeSpan };
        StoreUpload? upload = null;
        Revision? revision = null;
        try
        {
            upload = await store.Files.BeginUploadAsync(key.GetText(), options, cancellationToken);
            await upload.WriteAsync(state.ToStream(), cancellationToken);
            var record = ProviderStore.Put(key, Encoding.ASCII.GetBytes(id), StateLayout.FileContentType);
            var steps = new TransactionBuilder().Then(record).Commit(upload).Build().Operations;
            return revision = await store.TryCommitAsync(guards, [.. steps, .. further], cancellationToken);
        }
        catch (Exception e) when (upload is null && e is NotSupportedException or StoreException { Code: ErrorCode.NotUpgraded or ErrorCode.NotFound })
        {
            throw ProviderFailure.Create(
                ErrorCode.ValueTooLarge,
                $"Grain state {key} has {state.Length} bytes, which is more than one record can hold, and this store or client does not support files. "
                + $"Nothing was changed. Split the state, or finish the upgrade of the store. {e.Message}");
        }
        catch (StoreException error)
        {
            throw store.Failure($"write the file {key}", error);
        }
        finally
        {
            if (revision is null && upload is not null)
            {
                // The abort only frees the space before the upload expires, so its failure must not replace the result of the write.
                await ((Task)upload.AbortAsync(CancellationToken.None).AsTask())
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }
    }
}
