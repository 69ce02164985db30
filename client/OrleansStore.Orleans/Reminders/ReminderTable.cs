using OrleansStore.Orleans.Records;

namespace OrleansStore.Orleans.Reminders;

/// <summary>The reminders of one service, each in its own record.</summary>
internal class ReminderTable(ProviderStore store, string serviceId) : IReminderTable, IDisposable
{
    // A silo reads all of its ranges at once. The reads wait here without a timeout, so they stay within the store's limit on scans.
    private const int MaxConcurrentRangeReads = 8;

    private readonly ReminderKeys _keys = new(serviceId);
    private readonly SemaphoreSlim _rangeReads = new(MaxConcurrentRangeReads);

    /// <summary>Checks that the table can be read. A store in this cluster starts later than the table, so it is not checked.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!store.IsInThisCluster)
        {
            await store.GetAsync(_keys.Prefix, cancellationToken);
        }
    }

    public virtual async Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName, CancellationToken cancellationToken) =>
        await store.GetAsync(_keys.Of(grainId, reminderName), cancellationToken) is { } item ? ReminderRecord.Read(item) : null;

    public virtual async Task<ReminderTableData> ReadRows(GrainId grainId, CancellationToken cancellationToken) =>
        new(await store.ScanAsync(_keys.PrefixOf(grainId), cancellationToken: cancellationToken).Select(ReminderRecord.Read).ToListAsync(cancellationToken));

    public virtual async Task<ReminderTableData> ReadRows(uint begin, uint end, CancellationToken cancellationToken)
    {
        await _rangeReads.WaitAsync(cancellationToken);
        try
        {
            List<ReminderEntry> reminders = [];
            foreach (var scan in _keys.ScansOf(begin, end))
            {
                await foreach (var item in store.ScanAsync(scan.Prefix, scan.Start, scan.End, cancellationToken))
                {
                    reminders.Add(ReminderRecord.Read(item));
                }
            }

            return new ReminderTableData(reminders);
        }
        finally
        {
            _rangeReads.Release();
        }
    }

    public virtual async Task<string?> UpsertRow(ReminderEntry entry, CancellationToken cancellationToken)
    {
        var put = JsonRecord.Put(_keys.Of(entry.GrainId, entry.ReminderName), ReminderRecord.From(entry));
        return (await store.TryCommitAsync([], [put], cancellationToken))?.ToString();
    }

    public virtual async Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag, CancellationToken cancellationToken)
    {
        var key = _keys.Of(grainId, reminderName);
        return ETag.ToGuard(key, eTag) is { } unchanged && await store.TryCommitAsync([unchanged], [Operation.Delete(key)], cancellationToken) is not null;
    }

    public virtual Task TestOnlyClearTable(CancellationToken cancellationToken) => store.DeletePrefixAsync(_keys.Prefix, cancellationToken);

    public Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName) => ReadRow(grainId, reminderName, CancellationToken.None);

    public Task<ReminderTableData> ReadRows(GrainId grainId) => ReadRows(grainId, CancellationToken.None);

    public Task<ReminderTableData> ReadRows(uint begin, uint end) => ReadRows(begin, end, CancellationToken.None);

    public Task<string?> UpsertRow(ReminderEntry entry) => UpsertRow(entry, CancellationToken.None);

    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag) => RemoveRow(grainId, reminderName, eTag, CancellationToken.None);

    public Task TestOnlyClearTable() => TestOnlyClearTable(CancellationToken.None);

    public void Dispose() => _rangeReads.Dispose();
}
