using OrleansStore.Cli.Endpoints;

namespace OrleansStore.Cli.Sessions;

/// <summary>Converts errors of the store to messages that the user can act on.</summary>
internal static class Failures
{
    /// <summary>Returns the name that the HTTP interface uses for an error code.</summary>
    public static string NameOf(ErrorCode code) => code switch
    {
        ErrorCode.BadRequest => "bad-request",
        ErrorCode.CrossBucket => "cross-bucket",
        ErrorCode.KeyTooLarge => "key-too-large",
        ErrorCode.NotFound => "not-found",
        ErrorCode.PreconditionFailed => "precondition-failed",
        ErrorCode.ValueTooLarge => "value-too-large",
        ErrorCode.IdempotencyMismatch => "idempotency-mismatch",
        ErrorCode.RequestExpired => "request-expired",
        ErrorCode.Compacted => "compacted",
        ErrorCode.Unavailable => "unavailable",
        ErrorCode.Throttled => "throttled",
        ErrorCode.DiskFull => "disk-full",
        ErrorCode.MemoryFull => "memory-full",
        ErrorCode.NotUpgraded => "not-upgraded",
        ErrorCode.OutOfRange => "out-of-range",
        ErrorCode.NotANumber => "not-a-number",
        ErrorCode.RangeTooLarge => "range-too-large",
        ErrorCode.CountDiffers => "count-differs",
        ErrorCode.Unsafe => "unsafe",
        ErrorCode.KeyspaceNotFound => "keyspace-not-found",
        ErrorCode.KeyspaceDiffers => "keyspace-differs",
        ErrorCode.KeyspaceDeleting => "keyspace-deleting",
        ErrorCode.LockLost => "lock-lost",
        ErrorCode.LockHeld => "lock-held",
        ErrorCode.LeaseEnded => "lease-ended",
        ErrorCode.LeaseLimit => "lease-limit",
        ErrorCode.QuotaExceeded => "quota-exceeded",
        ErrorCode.OutcomeUnknown => "outcome-unknown",
        ErrorCode.Forbidden => "forbidden",
        _ => "failed",
    };

    /// <summary>Returns the exit code for an error code.</summary>
    public static ExitCode ExitOf(ErrorCode code) => code switch
    {
        ErrorCode.NotFound or ErrorCode.KeyspaceNotFound => ExitCode.NotFound,
        ErrorCode.PreconditionFailed or ErrorCode.OutOfRange or ErrorCode.LockLost or ErrorCode.LockHeld or ErrorCode.LeaseEnded
            or ErrorCode.LeaseLimit or ErrorCode.CountDiffers or ErrorCode.KeyspaceDiffers => ExitCode.PreconditionFailed,
        ErrorCode.OutcomeUnknown => ExitCode.OutcomeUnknown,
        ErrorCode.Unavailable or ErrorCode.Throttled or ErrorCode.DiskFull or ErrorCode.MemoryFull or ErrorCode.NotUpgraded or ErrorCode.QuotaExceeded
            => ExitCode.Unavailable,
        ErrorCode.BadRequest or ErrorCode.CrossBucket or ErrorCode.KeyTooLarge or ErrorCode.ValueTooLarge or ErrorCode.RangeTooLarge => ExitCode.Usage,
        _ => ExitCode.Failed,
    };

    /// <summary>Explains an error. If the store was unavailable, probes each endpoint to find the reason.</summary>
    public static async Task<Failure> ExplainAsync(StoreException error, CliSession session)
    {
        var failure = new Failure(ExitOf(error.Code), NameOf(error.Code), error.Message, HintOf(error.Code));
        if (error.Code != ErrorCode.Unavailable)
        {
            return failure;
        }

        var found = await EndpointProbe.AskAllAsync(session.Endpoints, session.Host.ProbeTimeout, session.Host.Time, session.Proxy);
        if (found.All(probe => probe.State == EndpointState.Unreachable))
        {
            return failure with
            {
                Message = "No datacenter can be reached: " + string.Join("; ", found.Select(probe => probe.Describe())) + ".",
                Hint = "Is the store running? A store on this machine is started by `dotnet run --project silo`; others are named with --endpoints or "
                    + GlobalOptions.EndpointsVariable + ".",
            };
        }

        return failure with
        {
            Hint = "Datacenters: " + string.Join("; ", found.Select(probe => probe.Describe()))
                + ". `ostore status` tells more; a longer --timeout outlasts a failover."
        };
    }

    private static string? HintOf(ErrorCode code) => code switch
    {
        ErrorCode.CrossBucket => "Keys and locks with the same {part} share a bucket, for example {cart-7}total and {cart-7}items. "
            + "To write without the protection of a lock, unset OSTORE_LOCK.",
        ErrorCode.LeaseEnded => "`ostore lease grant` makes a new one.",
        ErrorCode.LeaseLimit => $"A lease has at most {StoreLimits.MaxLeaseRecords} records in a bucket. Delete some, or spread them over several leases.",
        ErrorCode.KeyspaceNotFound => "`ostore keyspace list` shows those that there are, and `ostore keyspace create NAME` makes one.",
        ErrorCode.LockLost => "Somebody else may hold the lock now; nothing changed.",
        ErrorCode.ValueTooLarge => "A store takes values of up to 1 MiB unless it is configured otherwise.",
        ErrorCode.IdempotencyMismatch =>
            "Another write used this --idempotency-key. The same write under the same key is harmless; a new write needs a new key.",
        ErrorCode.RequestExpired =>
            "What became of the write under this id can no longer be told, or was settled as never applied. A new write needs a new --idempotency-key.",
        ErrorCode.Compacted => "For a read, name a later time or revision. For a watch, start again with --initial and without --from.",
        ErrorCode.Throttled => "The store takes no more for now; nothing changed. Try again, more slowly, or with a longer --timeout.",
        ErrorCode.DiskFull => "A datacenter is short of disk space; nothing changed. Reads still work.",
        ErrorCode.MemoryFull =>
            "Delete records, or give the datacenters more memory (--memory-limit of the silo, or a larger machine). Reads and deletes still work.",
        ErrorCode.QuotaExceeded => "ostore keyspace list NAME --usage tells what it holds; ostore keyspace set NAME --quota-bytes SIZE changes the quota.",
        ErrorCode.NotUpgraded => "A datacenter runs an older release, or may go back to it. Finish the upgrade, then try again.",
        _ => null,
    };
}
