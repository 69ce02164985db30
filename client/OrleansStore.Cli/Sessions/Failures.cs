using OrleansStore.Cli.Endpoints;
using OrleansStore.Cli.Options;

namespace OrleansStore.Cli.Sessions;

/// <summary>Converts errors of the store to messages that the user can act on.</summary>
internal static class Failures
{
    private const string NotRunningHint = "Is the store running? Start one on this machine with `ostore-server`, "
        + $"or give the addresses of another with --endpoints or {GlobalOptions.EndpointsVariable}.";

    private const string TlsHint = $"Give the authority that signed the server's certificate with --ca or {SecurityOptions.AuthorityVariable}, and use a host "
        + "that the certificate names. If the server has no certificate, use http://.";

    /// <summary>Returns the name that the HTTP interface uses for an error code. The errors of local storage have no such name.</summary>
    public static string NameOf(ErrorCode code) => code < ErrorCode.StorageFailed ? ChoiceOf<ErrorCode>.WordOf(code) : "failed";

    /// <summary>Returns the exit code for an error code.</summary>
    public static ExitCode ExitOf(ErrorCode code) => code switch
    {
        ErrorCode.NotFound or ErrorCode.KeyspaceNotFound or ErrorCode.UploadNotFound => ExitCode.NotFound,
        ErrorCode.PreconditionFailed or ErrorCode.OutOfRange or ErrorCode.LockLost or ErrorCode.LockHeld or ErrorCode.LeaseEnded
            or ErrorCode.LeaseLimit or ErrorCode.CountDiffers or ErrorCode.KeyspaceDiffers or ErrorCode.FileChanged or ErrorCode.DuplicateValue
            or ErrorCode.InvalidDocument => ExitCode.PreconditionFailed,
        ErrorCode.OutcomeUnknown => ExitCode.OutcomeUnknown,
        ErrorCode.Unavailable or ErrorCode.Throttled or ErrorCode.DiskFull or ErrorCode.MemoryFull or ErrorCode.NotUpgraded or ErrorCode.QuotaExceeded
            or ErrorCode.AccessStale => ExitCode.Unavailable,
        ErrorCode.Unauthenticated => ExitCode.Unauthenticated,
        ErrorCode.Forbidden => ExitCode.Forbidden,
        ErrorCode.BadRequest or ErrorCode.CrossBucket or ErrorCode.KeyTooLarge or ErrorCode.ValueTooLarge or ErrorCode.RangeTooLarge => ExitCode.Usage,
        _ => ExitCode.Failed,
    };

    /// <summary>Explains an error. If the store was unavailable, probes each endpoint to find the reason.</summary>
    public static async Task<Failure> ExplainAsync(StoreException error, CliSession session)
    {
        if (error is { Code: ErrorCode.Forbidden, InnerException: HttpRequestException })
        {
            // A proxy refused the request, so the exit codes and hints for the store's access control do not apply.
            return new Failure(ExitCode.Failed, NameOf(error.Code), error.Message);
        }

        var failure = new Failure(ExitOf(error.Code), NameOf(error.Code), error.Message, HintOf(error.Code, session.Security));
        if (error.Code != ErrorCode.Unavailable)
        {
            return failure;
        }

        var found = await EndpointProbe.ProbeAllAsync(session.Endpoints, session.Host.ProbeTimeout, session.Host.Time, session.Security);
        var states = string.Join("; ", found.Select(probe => probe.Describe()));
        return found.All(probe => probe.State == EndpointState.Unreachable)
            ? failure with { Message = $"No datacenter can be reached: {states}.", Hint = found.Any(probe => probe.IsTlsFailure) ? TlsHint : NotRunningHint }
            : failure with { Hint = $"Datacenters: {states}. Run `ostore status` for details, or use a longer --timeout to wait for a failover." };
    }

    private static string? HintOf(ErrorCode code, ConnectionSecurity security) => code switch
    {
        ErrorCode.Unauthenticated or ErrorCode.Forbidden when !security.HasCredential =>
            $"No token or certificate was sent. Set {SecurityOptions.TokenVariable} or {SecurityOptions.TokenFileVariable}, or use --cert.",
        ErrorCode.Unauthenticated when security.Token is { } token =>
            $"The token came from {token.Source}. An administrator can issue a new one with `ostore access token create USER`.",
        ErrorCode.Unauthenticated => "An administrator can register the certificate with `ostore access credential create USER --certificate NAME`.",
        ErrorCode.Forbidden => "`ostore access whoami` shows your rights. An administrator can add to them with `ostore access grant`.",
        ErrorCode.AccessStale => "Nothing changed. Try another datacenter, or run `ostore status` with the root token.",
        ErrorCode.CrossBucket => "Keys with the same {partition key} share a bucket, for example {cart-7}total and {cart-7}items.",
        ErrorCode.LeaseEnded => "Create a new lease with `ostore lease grant`.",
        ErrorCode.LeaseLimit => $"A lease can have at most {StoreLimits.MaxLeaseRecords} records in a bucket. Delete some, or use several leases.",
        ErrorCode.KeyspaceNotFound => "List the keyspaces with `ostore keyspace list`, or create one with `ostore keyspace create NAME`.",
        ErrorCode.DuplicateValue or ErrorCode.InvalidDocument or ErrorCode.IndexNotReady =>
            "`ostore index show COLLECTION` shows the indexes and their states.",
        ErrorCode.LockLost => "Another process may hold the lock now. Nothing changed.",
        ErrorCode.ValueTooLarge => "By default, a store accepts values of up to 1 MiB.",
        ErrorCode.IdempotencyMismatch => "A different write has used this --idempotency-key. Reuse a key only to repeat the same write.",
        ErrorCode.RequestExpired =>
            "The store has forgotten the outcome of this write, or has settled it as never applied. Use a new --idempotency-key for a new write.",
        ErrorCode.Compacted => "For a read, use a later time or revision. For a watch, start again with --initial and without --from.",
        ErrorCode.Throttled => "The store is overloaded. Nothing changed. Try again at a lower rate, or with a longer --timeout.",
        ErrorCode.DiskFull => "A datacenter is low on disk space. Nothing changed. Reads still work.",
        ErrorCode.MemoryFull =>
            "Delete records, or give the datacenters more memory (--memory-limit of the silo, or a larger machine). Reads and deletes still work.",
        ErrorCode.QuotaExceeded =>
            "Check the usage with `ostore keyspace list NAME --usage`. Change the quota with `ostore keyspace set NAME --quota-bytes SIZE`, "
                + "or that of files with --quota-file-bytes.",
        ErrorCode.NotUpgraded => "A datacenter runs an older release, or can still be rolled back to one. Finish the upgrade, then try again.",
        _ => null,
    };
}
