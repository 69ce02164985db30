using System.Text.Json;
using Npgsql;

namespace OrleansStore.Documents.Benchmarks;

internal sealed class PostgresSide(NpgsqlDataSource source) : ISide
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private static readonly string[] Schema =
    [
        "create table users (id text primary key, version bigint not null, data jsonb not null)",
        "create unique index on users ((data->>'Email'))",
        "create index on users ((data->>'Team'), ((data->>'Score')::bigint))",
        "create table jobs (id bigserial primary key, due timestamptz not null, value int)",
        "create index on jobs (due)",
    ];

    public static async Task<ISide> OpenAsync(NpgsqlDataSource source)
    {
        var side = new PostgresSide(source);
        foreach (var statement in Schema)
        {
            await side.ExecuteAsync(statement);
        }

        return side;
    }

    public Task InsertAsync(User user) => ExecuteAsync("insert into users values ($1, 1, $2::jsonb)", user.Id, JsonSerializer.Serialize(user));

    public Task FinishLoadingAsync() => ExecuteAsync("vacuum analyze users");

    public async Task<User?> GetAsync(string id) => (await QueryAsync("select data from users where id = $1", ReadUser, id)).SingleOrDefault();

    public async Task<User?> FindByEmailAsync(string email) =>
        (await QueryAsync("select data from users where data->>'Email' = $1", ReadUser, email)).SingleOrDefault();

    public Task<List<User>> ListBestAsync(string team, int limit) =>
        QueryAsync($"select data from users where data->>'Team' = $1 order by (data->>'Score')::bigint desc limit {limit}", ReadUser, team);

    public async Task<long> CountAsync(string team) =>
        (await QueryAsync("select count(*) from users where data->>'Team' = $1", static row => row.GetInt64(0), team)).Single();

    public async Task UpdateAsync(string id, Func<User, User> change)
    {
        const string Update = "update users set data = $1::jsonb, version = version + 1 where id = $2 and version = $3";
        for (var updated = 0; updated == 0;)
        {
            var rows = await QueryAsync("select data, version from users where id = $1", static row => (ReadUser(row), row.GetInt64(1)), id);
            var (user, version) = rows.Single();
            updated = await ExecuteAsync(Update, JsonSerializer.Serialize(change(user)), id, version);
        }
    }

    public Task EnqueueAsync(int value) => ExecuteAsync("insert into jobs (due, value) values (now(), $1)", value);

    public Task WorkAsync(int concurrency, Action onCompleted, CancellationToken stop) =>
        Task.WhenAll(Enumerable.Range(0, concurrency).Select(_ => PollAsync(onCompleted, stop)));

    private static User ReadUser(NpgsqlDataReader row) => JsonSerializer.Deserialize<User>(row.GetString(0))!;

    private async Task PollAsync(Action onCompleted, CancellationToken stop)
    {
        const string Claim = """
            update jobs set due = now() + '30s'
            where id = (select id from jobs where due <= now() order by due limit 1 for update skip locked)
            returning id
            """;
        while (!stop.IsCancellationRequested)
        {
            if (await QueryAsync(Claim, static row => row.GetInt64(0)) is [var id])
            {
                await ExecuteAsync("delete from jobs where id = $1", id);
                onCompleted();
            }
            else
            {
                await Task.Delay(PollInterval, CancellationToken.None);
            }
        }
    }

    private async Task<int> ExecuteAsync(string sql, params object[] values)
    {
        await using var command = CreateCommand(sql, values);
        return await command.ExecuteNonQueryAsync();
    }

    private async Task<List<T>> QueryAsync<T>(string sql, Func<NpgsqlDataReader, T> read, params object[] values)
    {
        await using var command = CreateCommand(sql, values);
        await using var rows = await command.ExecuteReaderAsync();
        List<T> results = [];
        while (await rows.ReadAsync())
        {
            results.Add(read(rows));
        }

        return results;
    }

    private NpgsqlCommand CreateCommand(string sql, object[] values)
    {
        var command = source.CreateCommand(sql);
        foreach (var value in values)
        {
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        }

        return command;
    }
}
