namespace OrleansStore.Layers.Tests.Support;

public sealed record User(string? Email, string? Team = null, int? Score = null, string[]? Tags = null);

internal static class Users
{
    public static void Indexes(IndexBuilder<User> indexes) => indexes
        .Unique("email", user => user.Email, ignoreCase: true)
        .Index("team", user => user.Team, user => user.Score)
        .Index("tag", user => user.Tags);

    public static Task<DocumentCollection<User>> OpenUsersAsync(this IStore store) => store.OpenCollectionAsync<User>("users", Indexes);

    public static async Task<string> IdsAsync<T>(this DocumentQuery<T> query)
        where T : class => string.Join(' ', (await query.ToListAsync()).Select(item => item.Key.GetText()));

    public static string Ids<T>(this StorePage<StoreItem<T>> page) => string.Join(' ', page.Items.Select(item => item.Key.GetText()));

    /// <summary>Writes a record as a program in another language would.</summary>
    public static async Task WriteAsync(this IStore store, string key, string json) => await store.PutTextAsync(key, json).ThrowIfNotApplied();

    /// <summary>Returns all records with their revisions.</summary>
    public static async Task<List<string>> DumpAsync(this IStore store, string prefix = "") =>
        await store.ScanAsync(ScanOptions.OfPrefix(prefix)).Select(item => $"{item.Key.GetText()} {item.Revision}").ToListAsync();
}
