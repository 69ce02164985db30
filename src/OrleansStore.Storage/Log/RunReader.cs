using OrleansStore.Consensus;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Storage.Log;

/// <summary>Reads the live entries of a run and verifies them again, because data can be corrupted between recovery and use.</summary>
internal static class RunReader
{
    /// <summary>Adds the run's live entries to a list. Their data share one newly allocated buffer.</summary>
    /// <param name="run">The run.</param>
    /// <param name="decryptor">Null if the log is not encrypted.</param>
    /// <param name="target">The list.</param>
    /// <exception cref="CorruptionException">The record is damaged.</exception>
    public static async ValueTask ReadAsync(Run run, Decryptor? decryptor, List<Entry> target)
    {
        var bytes = new byte[run.RecordBytes];
        var read = await run.Segment.File.ReadAsync(run.Offset, bytes);
        var before = target.Count;
        var isSound = RecordView.TryRead(bytes.AsSpan(0, read), verify: true, out var record) && record.TotalBytes == run.RecordBytes;
        var bucket = record.Bucket;
        if (!isSound || !RecordFormat.TryReadEntries(bytes.AsMemory(RecordFormat.HeaderBytes), run.First, run.Last, decryptor is not null, target))
        {
            throw Damage(run, "one with a wrong checksum or structure");
        }

        if ((ulong)(target.Count - before) != run.Last.Value - run.First.Value + 1)
        {
            throw Damage(run, $"one with {target.Count - before} of them");
        }

        for (var i = before; decryptor is not null && i < target.Count; i++)
        {
            target[i] = await decryptor.DecryptAsync(bucket, target[i], run.Segment.File.Path, run.Offset);
        }
    }

    private static CorruptionException Damage(Run run, string actual) =>
        new(run.Segment.File.Path, run.Offset, $"a record with entries {run.First} to {run.Last}", actual);
}
