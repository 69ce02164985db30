using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for backups and operations. A call that starts an operation is never repeated once it may have arrived.</summary>
internal static class BackupCalls
{
    private const string Operations = "/v1/backup-operations";

    public static JsonCall<BackupsAnswer> List(string? target, int? limit, bool isFolded = false) =>
        new CatalogCall<BackupsAnswer>("list-backups", Address("/v1/backups", ("target", target), ("limit", $"{limit}"), ("fold", isFolded ? "true" : null)));

    public static JsonCall<BackupEntry> Find(DateTimeOffset time, string? target, string? keyspace) =>
        new CatalogCall<BackupEntry>("find-backup", Address("/v1/backups/find", ("at", $"{TimeOf(time)}"), ("target", target), ("keyspace", keyspace)));

    public static JsonCall<BackupAnswer> Show(string id, string? target) => Get<BackupAnswer>("get-backup", Address(PathOf(id), ("target", target)));

    public static JsonCall<BackupRecordsAnswer> Read(string id, string? target, string keyspace, ReadOnlySpan<byte> prefix, int cursor) =>
        Get<BackupRecordsAnswer>(
            "read-backup",
            $"{Address($"{PathOf(id)}/records", ("target", target), ("keyspace", keyspace), ("cursor", $"{cursor}"))}&prefix={PercentEncoding.Encode(prefix)}");

    public static JsonCall<StoreOperation> Create(CreateBackupOptions options) => Start("create-backup", HttpMethod.Post, Address(
        "/v1/backups",
        ("target", options.Target),
        ("exclude", options.Exclude.Count > 0 ? string.Join(',', options.Exclude) : null),
        ("allow-plaintext", options.AllowPlaintext ? "true" : null),
        ("new-target", options.NewTarget ? "true" : null),
        ("full", options.Full ? "true" : null)));

    public static JsonCall<StoreOperation> Verify(string id, string? target) =>
        Start("verify-backup", HttpMethod.Post, Address($"{PathOf(id)}/verify", ("target", target)));

    public static JsonCall<StoreOperation> Delete(string id, string? target) =>
        Start("delete-backup", HttpMethod.Delete, Address(PathOf(id), ("target", target)));

    public static JsonCall<StoreOperation> Prune(string? target, string? keep, bool isDryRun, bool trustsClock = false) =>
        Start("prune-backups", HttpMethod.Post, Address(
            "/v1/backups/prune", ("target", target), ("keep", keep), ("dry-run", isDryRun ? "true" : null), ("trust-clock", trustsClock ? "true" : null)));

    public static JsonCall<StoreOperation> Restore(string id, RestoreOptions options)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        return Restore(id, time: null, options);
    }

    public static JsonCall<StoreOperation> Restore(DateTimeOffset time, RestoreOptions options) => Restore(id: null, TimeOf(time), options);

    public static JsonCall<StoreOperation> AbortRestores() => Start("abort-restores", HttpMethod.Delete, "/v1/restores");

    public static JsonCall<StoreOperation> Rescue(string? target, string? fillFrom, bool isDryRun, bool allowsPlaintext = false, bool isNewTarget = false) =>
        Start("rescue", HttpMethod.Post, Address(
            "/v1/backups/rescue",
            ("target", target),
            ("fill-from", fillFrom),
            ("dry-run", isDryRun ? "true" : null),
            ("allow-plaintext", allowsPlaintext ? "true" : null),
            ("new-target", isNewTarget ? "true" : null)));

    /// <summary>Sets a schedule, or turns it off with null.</summary>
    public static AdministrativeCall<bool> Schedule(string target, BackupScheduleBody? schedule)
    {
        ArgumentException.ThrowIfNullOrEmpty(target);
        var path = $"/v1/backup-schedules/{Uri.EscapeDataString(target)}";
        var request = schedule is null
            ? new JsonRequest("delete-backup-schedule", HttpMethod.Delete, path) { Statuses = [HttpStatusCode.NoContent] }
            : new JsonRequest("put-backup-schedule", HttpMethod.Put, path, ContractJson.Write(schedule));
        return new(request, static (_, _) => true);
    }

    /// <summary>Creates a call that starts an operation.</summary>
    public static AdministrativeCall<StoreOperation> Start(string name, HttpMethod method, string target, byte[]? body = null) =>
        new(new(name, method, target, body) { Statuses = [HttpStatusCode.Accepted] }, ReadOperation) { IsRepeatable = false };

    public static JsonCall<StoreOperation> Poll(string id) =>
        new OperationCall(id, new("get-operation", HttpMethod.Get, $"{Operations}/{Uri.EscapeDataString(id)}?wait=1s")) { WorkTime = TimeSpan.FromSeconds(1) };

    public static JsonCall<StoreOperation> Cancel(string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        return new OperationCall(id, new("cancel-operation", HttpMethod.Delete, $"{Operations}/{Uri.EscapeDataString(id)}"));
    }

    public static JsonCall<OperationsAnswer> ListOperations() => Get<OperationsAnswer>("list-operations", Operations);

    private static AdministrativeCall<StoreOperation> Restore(string? id, WallTime? time, RestoreOptions options)
    {
        var body = new RestoreBody(
            id, options.Target, options.Keyspace, options.NewName, options.Replace, options.WithCredentials, options.DefaultPlacement, options.Prefix,
            options.SkipDamaged ? true : null, time);
        return Start("restore", HttpMethod.Post, "/v1/restores", ContractJson.Write(body));
    }

    private static WallTime TimeOf(DateTimeOffset time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, DateTimeOffset.UnixEpoch);
        return new WallTime(time.ToUnixTimeMilliseconds());
    }

    private static JsonCall<T> Get<T>(string name, string target) => new(new(name, HttpMethod.Get, target), static (_, body) => ContractJson.Read<T>(body));

    private static StoreOperation ReadOperation(HttpStatusCode status, ReadOnlySpan<byte> body) => new(ContractJson.Read<OperationAnswer>(body));

    private static string PathOf(string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        return $"/v1/backups/{Uri.EscapeDataString(id)}";
    }

    private static string Address(string path, params (string Name, string? Value)[] query) =>
        $"{path}?{string.Join('&', query.Where(each => each.Value is not null).Select(each => $"{each.Name}={Uri.EscapeDataString(each.Value!)}"))}"
            .TrimEnd('?');

    /// <summary>The store may have to read thousands of objects in its targets, and each attempt would begin anew.</summary>
    private sealed class CatalogCall<T>(string name, string target)
        : JsonCall<T>(new(name, HttpMethod.Get, target), static (_, body) => ContractJson.Read<T>(body))
    {
        public override bool PrefersLongAttempts => true;
    }

    /// <summary>Only one process knows an operation, so the call goes on to other endpoints, or through a load balancer again, until it finds it.</summary>
    private sealed class OperationCall(string id, JsonRequest request) : JsonCall<StoreOperation>(request, ReadOperation)
    {
        public override StoreOperation GiveUp(bool mayBeUnderWay, StoreException fault) => throw (
            fault.Code is ErrorCode.NotFound or ErrorCode.Unavailable or ErrorCode.OutcomeUnknown
                ? new StoreException(
                    ErrorCode.OutcomeUnknown,
                    $"The process that runs operation {id} has stopped or cannot be reached, so its outcome is unknown.",
                    innerException: fault)
                : fault);

        protected override Attempt<StoreOperation>? JudgeSpecially(Problem problem) => problem.Code == ErrorCode.NotFound
            ? Attempt<StoreOperation>.NotServed(Blame.Undecided, new StoreException(problem.Code, problem.Detail, isTransient: true))
            : null;
    }
}
