using System.Text;
using OrleansStore.Archive.Manifests;
using OrleansStore.Backup.Requests;
using OrleansStore.Backup.Rescues;
using OrleansStore.Backup.Restores;
using OrleansStore.Contract;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Backups;

/// <summary>Starts and aborts restores, and starts rescues.</summary>
internal static class RestoreHandler
{
    private const int MaxBodyBytes = 16 * 1024;

    public static async Task RestoreAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        var body = StrictBody.Read<RestoreBody>(await exchange.ReadBodyAsync(MaxBodyBytes));
        var (id, target) = body switch
        {
            { Backup: { } given, At: null } => (BackupId.Parse(given), body.Target),
            { Backup: null, At: { } time } => await FindAsync(exchange, time, body),
            _ => throw ProblemException.BadRequest("Give either the id of a backup in 'backup', or a time in 'at'."),
        };
        var spec = new RestoreSpec(id)
        {
            Target = target,
            Keyspace = body.Keyspace,
            As = body.As,
            Replaces = body.Replace,
            WithCredentials = body.WithCredentials,
            UsesDefaultPlacement = body.DefaultPlacement,
            Prefix = Encoding.UTF8.GetBytes(body.Prefix ?? string.Empty),
            SkipsDamaged = body.SkipDamaged == true,
        };
        await OperationAnswers.AcceptedAsync(exchange, await exchange.AdministerAsync(new RestoreRequest(spec) { At = body.At }));
    }

    public static async Task AbortAsync(Exchange exchange)
    {
        exchange.ReadQuery();
        await OperationAnswers.AcceptedAsync(exchange, await exchange.AdministerAsync(new AbortRestoresRequest()));
    }

    public static async Task RescueAsync(Exchange exchange)
    {
        var query = exchange.ReadQuery("target", "fill-from", "dry-run", "allow-plaintext", "new-target");
        var fillFrom = query.NonEmpty(1) is { } id ? BackupId.Parse(id) : default(BackupId?);
        var request = new RescueRequest(query.NonEmpty(0), fillFrom, isDryRun: query.Flag(2, "dry-run") == true)
        {
            AllowsPlaintext = query.Flag(3, "allow-plaintext") == true,
            IsNewTarget = query.Flag(4, "new-target") == true,
        };
        await OperationAnswers.AcceptedAsync(exchange, await exchange.AdministerAsync(request));
    }

    // The choice is a request of its own, so that the audit log has the id of the backup that is restored.
    private static async Task<(BackupId Id, string? Target)> FindAsync(Exchange exchange, WallTime time, RestoreBody body)
    {
        var (target, _, backup) = await exchange.AdministerAsync(new FindBackupRequest(time, body.Target, body.Keyspace));
        return (backup.Id, target);
    }
}
