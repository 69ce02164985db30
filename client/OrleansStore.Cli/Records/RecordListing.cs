using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Rendering;
using OrleansStore.Cli.Sessions;
using OrleansStore.Client;

namespace OrleansStore.Cli.Records;

/// <summary>Writes the records of a range as they arrive.</summary>
/// <param name="WithValues">Whether values are shown: truncated as text in a table, or complete in base64 in JSON.</param>
/// <param name="KeysOnly">Whether each line is a key and nothing else.</param>
/// <param name="Limit">The maximum number of records, or null for no limit.</param>
internal sealed record RecordListing(bool WithValues, bool KeysOnly = false, int? Limit = null)
{
    /// <summary>The number of buckets that were skipped because none of their datacenters is reachable. Only uncommitted reads skip buckets.</summary>
    public int LostBuckets { get; private set; }

    /// <summary>Writes the records.</summary>
    /// <returns>The number of records written.</returns>
    /// <exception cref="StoreException">A request to the store failed.</exception>
    public async Task<long> WriteAsync(CliSession session, ScanOptions range, CancellationToken cancellationToken)
    {
        var options = range with
        {
            Timeout = session.PageTimeout,
            IncludeValues = WithValues,
            OnLostBuckets = count => LostBuckets = Math.Max(LostBuckets, count),
            PageSize = Math.Min(Limit ?? int.MaxValue, WithValues ? ScanOptions.DefaultPageSize : ScanRequest.MaxLimit),
        };
        var count = 0L;
        await foreach (var item in session.Store.ScanAsync(options, cancellationToken))
        {
            // The header is written with the first record, so that a scan that fails at once prints nothing.
            if (count++ == 0 && !session.IsJson && !KeysOnly)
            {
                session.Output.WriteLine($"{"revision",10}  {"bytes",10}  {"content type",-24}  key{(WithValues ? "  value" : "")}");
            }

            Write(session, item);
            if (count == Limit)
            {
                break;
            }
        }

        return count;
    }

    private void Write(CliSession session, StoreItem item)
    {
        if (session.IsJson)
        {
            session.WriteResult(KeysOnly ? new(KeyText.Encode(item.Key)) : ItemOutput.Of(item, WithValues), RecordJson.Default.ItemOutput);
            return;
        }

        var (key, value) = (KeyText.Show(item.Key), WithValues ? "  " + TerminalText.Preview(item.Value.Span) : "");
        session.Output.WriteLine(KeysOnly ? key : $"{item.Revision.Value,10}  {item.ValueBytes,10}  {item.ContentType,-24}  {key}{value}");
    }
}
