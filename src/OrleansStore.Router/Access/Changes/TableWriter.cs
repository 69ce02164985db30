using OrleansStore.Service.Access.Tables;

namespace OrleansStore.Service.Access.Changes;

/// <summary>Commits changes of the table. A change is planned on the current table, and commits only if that table is still current.</summary>
internal static class TableWriter
{
    private const int MaxAttempts = 32;

    /// <summary>Plans and commits a change. When it returns, this process has the changed table, unless the bucket has just become unreachable.</summary>
    /// <param name="access">The access control of this process.</param>
    /// <param name="plan">Plans the change, or throws to refuse it. It is called again after a concurrent change.</param>
    /// <param name="timeout">The timeout of a write.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a write that was sent.</param>
    /// <exception cref="StoreException">The change was refused or failed, or its outcome is unknown.</exception>
    public static async ValueTask<TResult> CommitAsync<TResult>(
        AccessControl access, Func<AccessTable, TableChange<TResult>> plan, TimeSpan timeout, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var table = await access.GetCurrentTableAsync(cancellationToken);
            var (result, writes) = plan(table);
            if (writes.IsEmpty)
            {
                return result;
            }

            var next = AccessRecords.Preview(table, writes);
            AccessValidation.CheckMemory(table, next, access.ReadMemory());
            var key = AccessRecords.VersionKey;
            var isUnchanged = table.Version == Revision.None ? Guard.NotExists(key) : Guard.RevisionIn(key, table.Version);
            var written = await access.Records.WriteAsync(new([isUnchanged], [.. writes, Operation.Put(key, default)]), timeout, cancellationToken);
            if (written.Status == WriteStatus.Applied)
            {
                access.Offer(next.WithVersion(written.Revision));
                await access.RefreshAsync(isUrgent: true).WaitAsync(cancellationToken);
                return result;
            }

            if (written.Status != WriteStatus.PreconditionFailed)
            {
                throw Failure(written.Status);
            }
        }

        throw new StoreException(ErrorCode.Throttled, "Too many changes of users and roles are in progress. Nothing changed; try again.", isTransient: true);
    }

    private static StoreException Failure(WriteStatus status) => status switch
    {
        WriteStatus.Throttled => NotStored(ErrorCode.Throttled, "the store is overloaded"),
        WriteStatus.DiskFull => NotStored(ErrorCode.DiskFull, "the disks are full"),
        WriteStatus.MemoryFull => NotStored(ErrorCode.MemoryFull, "the memory for records is used up"),
        WriteStatus.NotLeader or WriteStatus.Unavailable or WriteStatus.NeverApplied => NotStored(ErrorCode.Unavailable, "its bucket has no majority"),
        _ => new(ErrorCode.OutcomeUnknown, "The change may or may not have been stored. List the users, roles or credentials to find out."),
    };

    private static StoreException NotStored(ErrorCode code, string reason) => new(code, $"The change was not stored, because {reason}.", isTransient: true);
}
