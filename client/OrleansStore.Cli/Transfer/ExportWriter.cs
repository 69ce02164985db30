using System.Text.Json;

namespace OrleansStore.Cli.Transfer;

/// <summary>Writes the lines of one export, in such a way that an import refuses an output that is not complete.</summary>
/// <param name="first">The first line.</param>
/// <param name="asBase64">Whether keys are written in base64.</param>
internal sealed class ExportWriter(ExportFrame first, bool asBase64)
{
    private const int FlushBytes = 64 * 1024;

    // The end of the last line is held back, so that the output of a process that is killed ends within a line.
    private const int HeldBytes = 2;

    private long _records;

    /// <summary>How many records were written.</summary>
    public long Records => Volatile.Read(ref _records);

    /// <summary>How many of them belong to a lease.</summary>
    public long LeasedRecords { get; private set; }

    /// <summary>How many bytes the values have.</summary>
    public long ValueBytes { get; private set; }

    /// <summary>Writes all records. If reading them fails, the last line says so.</summary>
    /// <exception cref="IOException">The output cannot be written.</exception>
    public async Task WriteAsync(IAsyncEnumerable<TransferRecord> records, Stream output)
    {
        using var lines = new MemoryStream();
        using var json = new Utf8JsonWriter(lines);
        first.WriteFirst(json);
        EndLine();
        try
        {
            await foreach (var record in records)
            {
                record.Write(json, namesKeyspace: first.OnlyKeyspace is null, asBase64);
                EndLine();
                Count(record);
                await (lines.Length >= FlushBytes ? FlushAsync(HeldBytes) : Task.CompletedTask);
            }
        }
        catch (Exception failure) when (failure is not IOException)
        {
            ExportFrame.WriteFailure(json);
            EndLine();
            await FlushAsync(held: 0);
            throw;
        }

        ExportFrame.WriteLast(json, _records);
        EndLine();
        await FlushAsync(held: 0);

        void EndLine()
        {
            json.Flush();
            json.Reset();
            lines.WriteByte((byte)'\n');
        }

        async Task FlushAsync(int held)
        {
            var (buffer, length) = (lines.GetBuffer(), (int)lines.Length - held);
            await output.WriteAsync(buffer.AsMemory(0, length), CancellationToken.None);
            await output.FlushAsync(CancellationToken.None);
            Array.Copy(buffer, length, buffer, 0, held);
            lines.SetLength(held);
        }
    }

    private void Count(TransferRecord record)
    {
        ValueBytes += record.Value.Length;
        LeasedRecords += record.Lease is null ? 0 : 1;
        Volatile.Write(ref _records, _records + 1);
    }
}
