using System.Net.Sockets;
using Npgsql;

namespace OrleansStore.Storage.Postgres;

/// <summary>Translates server and network errors into storage errors.</summary>
internal static class PostgresErrors
{
    private const string IdleInTransactionSessionTimeout = "25P03";

    // Since PostgreSQL 17.
    private const string TransactionTimeout = "25P04";

    /// <summary>Returns whether an exception comes from the database or its connection. Any other exception is a bug in this code.</summary>
    public static bool IsKnown(Exception exception) => exception is NpgsqlException or SocketException or IOException or TimeoutException;

    /// <summary>Whether an error of an optional system function means that the server does not offer it, so that a retry is pointless.</summary>
    /// <remarks>Amazon Aurora reports SQLSTATE 55000 for the WAL functions. For other statements that state is temporary.</remarks>
    public static bool IsUnsupported(PostgresException error) =>
        error.SqlState == PostgresErrorCodes.ObjectNotInPrerequisiteState || (error.SqlState.Length == 5 && !MayHeal(error.SqlState));

    /// <summary>Translates an error.</summary>
    /// <param name="exception">The original exception.</param>
    /// <param name="database">A description of the database, without secrets.</param>
    /// <returns>
    /// An exception that is transient if the same call may succeed later, either by itself or after the server is repaired, without changes to the store.
    /// </returns>
    public static StoreException Translate(Exception exception, string database)
    {
        if (exception is not PostgresException { SqlState: { Length: 5 } state } error)
        {
            return new StoreException(ErrorCode.Unavailable, $"{database} cannot be reached: {Innermost(exception)}", isTransient: true, exception);
        }

        return state switch
        {
            PostgresErrorCodes.DiskFull =>
                new StoreException(ErrorCode.DiskFull, $"{database} has no disk space left: {error.MessageText}", isTransient: true, exception),
            PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.InvalidSchemaName or PostgresErrorCodes.UndefinedColumn => new StoreException(
                ErrorCode.UnsupportedFormat,
                $"{database} does not have the schema of this release ({error.MessageText}). Apply it with: ostore schema apply --postgres \"…\"",
                false, exception),
            PostgresErrorCodes.InsufficientPrivilege => new StoreException(
                ErrorCode.StorageFailed,
                $"{database} denied a permission that the store needs ({error.MessageText}). The login must be a member of orleansstore_runtime.",
                false, exception),
            PostgresErrorCodes.InvalidCatalogName or PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification =>
                new StoreException(ErrorCode.StorageFailed, $"{database} refuses the login: {error.MessageText}", false, exception),
            _ when MayHeal(state) =>
                new StoreException(ErrorCode.Unavailable, $"{database} is currently unavailable: {error.MessageText} ({state})", isTransient: true, exception),
            _ => new StoreException(ErrorCode.StorageFailed, $"{database} refused a statement: {error.MessageText} ({state})", false, exception),
        };
    }

    // These classes are transient: connection (08), transaction rollback (40), insufficient resources (53), object not in prerequisite state, such as locks
    // (55), operator intervention (57), and system errors, such as IO (58). So are a read-only standby and a process that paused during a transaction. A lost
    // prepared statement (26000) and an exceeded limit (54000) may not recur, because the next attempt uses another connection.
    private static bool MayHeal(string state) =>
        state[..2] is "08" or "40" or "53" or "55" or "57" or "58"
        || state is PostgresErrorCodes.ReadOnlySqlTransaction or IdleInTransactionSessionTimeout or TransactionTimeout
            or PostgresErrorCodes.InvalidSqlStatementName or PostgresErrorCodes.ProgramLimitExceeded;

    private static string Innermost(Exception exception) => exception.GetBaseException().Message;
}
