using OrleansStore.Files.Records;
using OrleansStore.Storage.Space;

namespace OrleansStore.Files.Quotas;

/// <summary>The share of the file quota that one request holds while it writes. Its calls must not overlap.</summary>
/// <param name="ledger">The ledger of the keyspace; null if it has no quota.</param>
/// <param name="records">The records of the request.</param>
/// <param name="path">The file that the request writes.</param>
/// <param name="part">The key of the part that it writes; null if it writes the file itself.</param>
internal sealed class QuotaReservation(QuotaLedger? ledger, FileRecords records, string path, StoreKey? part) : IDisposable
{
    private long _bytes;
    private long? _replacedBytes;
    private volatile bool _hasEnded;

    public string Path => path;

    public StoreKey? Part => part;

    public bool HasEnded => _hasEnded;

    /// <summary>Raises the reservation for bytes that take the place of the present file.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.QuotaExceeded"/>.</exception>
    public ValueTask ReplaceAsync(long bytes, CancellationToken cancellationToken) => RaiseAsync(bytes, replaces: true, cancellationToken);

    /// <summary>Raises the reservation for bytes that are added to the present file.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.QuotaExceeded"/>.</exception>
    public ValueTask AppendAsync(long bytes, CancellationToken cancellationToken) => RaiseAsync(bytes, replaces: false, cancellationToken);

    /// <summary>Checks the quota again before the commit, because other silos may have used it while the body arrived.</summary>
    /// <exception cref="StoreException"><see cref="ErrorCode.QuotaExceeded"/>.</exception>
    public ValueTask ConfirmAsync(CancellationToken cancellationToken) =>
        ledger is not null && _bytes > 0 && records.Rules.QuotaFileBytes is > 0 and var quota && !ledger.HasAmpleSpace(_bytes, quota)
            ? MeasureAndReserveAsync(ledger, _bytes, quota, replaces: true, cancellationToken)
            : default;

    public void Dispose() => _hasEnded = true;

    private async ValueTask RaiseAsync(long bytes, bool replaces, CancellationToken cancellationToken)
    {
        if (ledger is null || bytes <= _bytes || records.Rules.QuotaFileBytes is not (> 0 and var quota))
        {
            return;
        }

        // A body of unknown length comes here with every read. After its first measurement, it waits for another only before a refusal.
        if (!ledger.TryReserveAtOnce(this, bytes, quota) && !(_replacedBytes is { } known && ledger.TryReserve(this, bytes, known, quota, out _)))
        {
            await MeasureAndReserveAsync(ledger, bytes, quota, replaces, cancellationToken);
        }

        _bytes = bytes;
    }

    private async ValueTask MeasureAndReserveAsync(QuotaLedger shared, long bytes, long quota, bool replaces, CancellationToken cancellationToken)
    {
        var timeout = shared.IsMeasured ? records.Context.Timeout / 2 : records.Context.Timeout;
        await await Task.WhenAny(shared.MeasureAsync(), Task.Delay(timeout, records.Router.Time, cancellationToken));
        if (!shared.IsMeasured)
        {
            throw new StoreException(
                ErrorCode.Unavailable, "The file quota cannot be checked, because not all buckets reported their size. Nothing changed.", isTransient: true);
        }

        _replacedBytes = 0;
        if (!shared.TryReserve(this, bytes, replacedBytes: 0, quota, out _))
        {
            var name = FileLimits.KeyOf(path);
            var present = replaces && records.Rules.Versions.OfFile(name.Bytes.Span) is null ? await records.GetAsync(name, cancellationToken) : null;
            _replacedBytes = present is null ? 0 : FileRecordLayout.SizeOf(present.Value.Span);
            if (!shared.TryReserve(this, bytes, _replacedBytes.Value, quota, out var used))
            {
                throw new StoreException(
                    ErrorCode.QuotaExceeded,
                    $"Files and open uploads use {ByteText.Of(used)} of the keyspace's quota of {ByteText.Of(quota)}, so {ByteText.Of(bytes)} do not fit. "
                    + "Nothing changed. Delete files and their old versions, abort uploads or raise the quota.");
            }
        }
    }
}
