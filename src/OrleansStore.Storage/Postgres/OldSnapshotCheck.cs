using Microsoft.Extensions.Logging;
using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>Detects a snapshot that keeps PostgreSQL from removing old row versions. Every flush updates rows, so it then gets slower and slower.</summary>
/// <remarks>A login without privileges cannot see when another session's transaction began, so this measures how long the oldest one stays the same.</remarks>
internal sealed partial class OldSnapshotCheck(PostgresPool pool, TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    // A transaction that has written, in any database, holds back the snapshots of all others, so it is named before them. Sessions without a database
    // include those of standbys. A vacuum has a snapshot but holds nothing back.
    private const string FindOldest = """
        SELECT horizon::text, holder FROM (
            SELECT coalesce(s.backend_xid, s.backend_xmin) AS horizon, s.backend_xid IS NULL AS only_reads,
                format('process %s (user "%s", application "%s")', s.pid, s.usename, s.application_name) AS holder
            FROM pg_stat_activity s
            WHERE s.pid <> pg_backend_pid() AND s.pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
                AND (s.backend_xid IS NOT NULL OR s.datname IS NULL OR s.datname = current_database())
            UNION ALL SELECT r.xmin, true, format('replication slot "%s"', r.slot_name) FROM pg_replication_slots r
            UNION ALL SELECT p.transaction, false, format('prepared transaction "%s"', p.gid) FROM pg_prepared_xacts p) h
        WHERE horizon IS NOT NULL ORDER BY age(horizon) DESC, only_reads LIMIT 1
        """;

    private (string Horizon, long Since)? _oldest;
    private bool _isUnsupported;
    private volatile string? _warning;

    /// <summary>Names the holder of an old snapshot; null if there is none. Any thread may read it.</summary>
    public string? Warning => _warning;

    /// <summary>Updates <see cref="Warning"/>. Only one caller at a time.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (!_isUnsupported)
            {
                var rows = await pool.QueryAsync(FindOldest, [], static row => (row.GetString(0), row.GetString(1)), cancellationToken);
                Note(rows is [var oldest] ? oldest : null);
            }
        }
        catch (StoreException failure) when (failure.InnerException is PostgresException { SqlState: ['4', '2', ..] or PostgresErrorCodes.FeatureNotSupported })
        {
            _isUnsupported = true;
            LogUnsupported(logger, pool.Name, failure.InnerException.Message);
        }
        catch (StoreException failure)
        {
            // The pool reports failures that last.
            LogFailed(logger, pool.Name, failure.Message);
        }
    }

    private void Note((string Horizon, string Holder)? found)
    {
        _oldest = found is not var (horizon, _) ? null : _oldest?.Horizon == horizon ? _oldest : (horizon, time.GetTimestamp());
        var warning = _oldest is not var (_, since) || time.GetElapsedTime(since) < Limit ? null
            : $"On the server of {pool.Name}, {found!.Value.Holder} has held a snapshot for over a minute. "
                + "PostgreSQL cannot remove old row versions until it ends, so writes get slower.";
        if (warning is not null && _warning is null)
        {
            LogOld(logger, warning);
        }
        else if (warning is null && _warning is not null)
        {
            LogEnded(logger, pool.Name);
        }

        _warning = warning;
    }

    [LoggerMessage(26, LogLevel.Warning, "{Warning}")]
    private static partial void LogOld(ILogger logger, string warning);

    [LoggerMessage(27, LogLevel.Information, "The old snapshot on the server of {Database} has ended")]
    private static partial void LogEnded(ILogger logger, string database);

    [LoggerMessage(28, LogLevel.Information, "The server of {Database} does not list its sessions, so old snapshots are not reported: {Reason}")]
    private static partial void LogUnsupported(ILogger logger, string database, string reason);

    [LoggerMessage(29, LogLevel.Debug, "The server of {Database} could not be checked for old snapshots: {Reason}")]
    private static partial void LogFailed(ILogger logger, string database, string reason);
}
