using System.Net;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Client.Retries;
using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Requests;

/// <summary>Creates the calls for backups and operations. Repeating one is harmless: at worst it makes a second backup.</summary>
internal static class BackupCalls
{
    public static JsonCall<BackupsAnswer> List(string? target, int? limit) =>
        Get<BackupsAnswer>("list-backups", Address("/v1/backups", ("target", target), ("limit", $"{limit}")));

    public static JsonCall<BackupAnswer> Show(string id, string? target) => Get<BackupAnswer>("get-backup", Address(PathOf(id), ("target", target)));

    public static JsonCall<BackupRecordsAnswer> Read(string id, string? target, string keyspace, ReadOnlySpan<byte> prefix, int cursor) =>
        Get<BackupRecordsAnswer>(
            "read-backup",
            $"{Address($"{PathOf(id)}/records", ("target", target), ("keyspace", keyspace), ("cursor", $"{cursor}"))}&prefix={PercentEncoding.Encode(prefix)}");

    public static JsonCall<StoreOperation> Create(string? target) => Start("create-backup", HttpMethod.Post, Address("/v1/backups", ("target", target)));

    public static JsonCall<StoreOperation> Verify(string id, string? target) =>
        Start("verify-backup", HttpMethod.Post, Address($"{PathOf(id)}/verify", ("target", target)));

    public static JsonCall<StoreOperation> Delete(string id, string? target) =>
        Start("delete-backup", HttpMethod.Delete, Address(PathOf(id), ("target", target)));

    public static JsonCall<StoreOperation> Prune(string? target, string? keep, bool isDryRun) =>
        Start("prune-backups", HttpMethod.Post, Address("/v1/backups/prune", ("target", target), ("keep", keep), ("dry-run", isDryRun ? "true" : null)));

    /// <summary>Starts a restore. A lost request is not repeated, because it could replace a keyspace that is already in use again.</summary>
    public static JsonCall<StoreOperation> Restore(string id, RestoreOptions options)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        var body = new RestoreBody(id, options.Target, options.Keyspace, options.NewName, options.Replace, options.WithCredentials, options.DefaultPlacement);
        return new RestoreCall(ContractJson.Write(body)) { IsRepeatable = false };
    }

    public static JsonCall<StoreOperation> AbortRestores() => Start("abort-restores", HttpMethod.Delete, "/v1/restores");

    public static JsonCall<StoreOperation> Rescue(string? target, string? fillFrom, bool isDryRun) =>
        Start("rescue", HttpMethod.Post, Address("/v1/backups/rescue", ("target", target), ("fill-from", fillFrom), ("dry-run", isDryRun ? "true" : null)));

    /// <summary>Sets a schedule, or turns it off with null.</summary>
    public static JsonCall<bool> Schedule(string target, BackupScheduleBody? schedule)
    {
        ArgumentException.ThrowIfNullOrEmpty(target);
        var path = $"/v1/backup-schedules/{Uri.EscapeDataString(target)}";
        var request = schedule is null
            ? new JsonRequest("delete-backup-schedule", HttpMethod.Delete, path) { Statuses = [HttpStatusCode.NoContent] }
            : new JsonRequest("put-backup-schedule", HttpMethod.Put, path, ContractJson.Write(schedule));
        return new(request, static (_, _) => true);
    }

    /// <summary>Creates a call that starts an operation.</summary>
    public static JsonCall<StoreOperation> Start(string name, HttpMethod method, string target, byte[]? body = null) =>
        new(new(name, method, target, body) { Statuses = [HttpStatusCode.Accepted] }, ReadOperation);

    public static JsonCall<StoreOperation> Poll(string id) => new PollCall(id) { WorkTime = TimeSpan.FromSeconds(1) };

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

    private sealed class RestoreCall(byte[] body)
        : JsonCall<StoreOperation>(new("restore", HttpMethod.Post, "/v1/restores", body) { Statuses = [HttpStatusCode.Accepted] }, ReadOperation)
    {
        public override bool PrefersLongAttempts => true;

        public override StoreOperation GiveUp(bool mayBeUnderWay, StoreException fault) => throw (mayBeUnderWay
            ? new StoreException(ErrorCode.OutcomeUnknown, $"The restore may or may not have begun: {fault.Message}", innerException: fault)
            : fault);
    }

    /// <summary>Only one process knows an operation, so the call goes on to other endpoints, or through a load balancer again, until it finds it.</summary>
    private sealed class PollCall(string id)
        : JsonCall<StoreOperation>(new("get-operation", HttpMethod.Get, $"/v1/backup-operations/{Uri.EscapeDataString(id)}?wait=1s"), ReadOperation)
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
