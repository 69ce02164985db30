using OrleansStore.Storage;
using OrleansStore.Storage.Databases;

namespace OrleansStore.Datacenters.Identity;

/// <summary>
/// Stores the cluster bootstrap (formation) state in a database. The record and the identity share one row, which only the silo that holds the claim replaces.
/// </summary>
/// <param name="home">The database.</param>
/// <param name="retry">Repeats calls while the database is unavailable; null to pass such failures on.</param>
internal sealed class DatabaseFormationStorage(DatabaseHome home, OutageRetry? retry) : IFormationStorage
{
    public string RecordPath => $"the formation record in {home.Name}";

    public string HowToStartAnew => "drop the schema orleansstore and apply it again";

    public StoreIdentity? Identity => home.Identity;

    public async ValueTask<FormationRecord?> ReadAsync() =>
        await QueryAsync(home.ReadRecordAsync) is { } bytes ? FormationRecord.Decode(RecordPath, bytes) : null;

    public ValueTask WriteAsync(FormationRecord record) => ExecuteAsync(() => home.WriteRecordAsync(record.Encode()));

    public ValueTask InitializeAsync(StoreIdentity identity) => ExecuteAsync(() => home.InitializeAsync(identity));

    public ValueTask<string?> FindSuspicionAsync() => QueryAsync(home.FindDoubtAsync);

    public void ClearSuspicion() => home.ClearDoubt();

    public ValueTask<bool> IsAcceptedAsync() => QueryAsync(home.IsAcceptedAsync);

    public async ValueTask<RestoreHistory?> ReadHistoryAsync() =>
        await QueryAsync(home.ReadHistoryAsync) is { } bytes ? RestoreHistory.Decode($"the history in {home.Name}", bytes) : null;

    public ValueTask WriteHistoryAsync(RestoreHistory history) => ExecuteAsync(() => home.WriteHistoryAsync(history.Encode(), isOutdated: history.IsOutdated));

    public async ValueTask<string> StartAnewAsync(FormationRecord next, bool mayBeNeeded = false)
    {
        await ExecuteAsync(() => home.WipeAsync(next.Encode()));
        return $"that data was deleted from {home.Name}, because the other datacenters have a complete and newer copy";
    }

    private ValueTask<T> QueryAsync<T>(Func<ValueTask<T>> query) => retry is null ? query() : retry.RunAsync(query);

    private async ValueTask ExecuteAsync(Func<ValueTask> write) => await QueryAsync(async () =>
    {
        await write();
        return true;
    });
}
