namespace OrleansStore.Layers.Tests.Support;

public sealed record User(string? Email, string? Team = null, int? Score = null, string[]? Tags = null);

internal static class Users
{
    public static readonly CollectionOptions ByHand = new() { BuildsInBackground = false };

    public static void Indexes(IndexBuilder<User> indexes) => indexes
        .Unique("email", user => user.Email, ignoreCase: true)
        .Index("team", user => user.Team, user => user.Score)
        .Index("tag", user => user.Tags);

    public static Task<DocumentCollection<User>> OpenUsersAsync(this IStore store) => store.OpenCollectionAsync<User>("users", Indexes, ByHand);

    public static async Task<string> IdsAsync<T>(this DocumentQuery<T> query)
        where T : class => string.Join(' ', (await query.ToListAsync()).Select(item => item.Key.GetText()));

    /// <summary>Returns all records with their revisions.</summary>
    public static async Task<List<string>> DumpAsync(this IStore store, string prefix = "") =>
        await store.ScanAsync(ScanOptions.OfPrefix(prefix)).Select(item => $"{item.Key.GetText()} {item.Revision}").ToListAsync();
}
