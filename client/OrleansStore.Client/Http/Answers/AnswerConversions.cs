using OrleansStore.Contract;

namespace OrleansStore.Client.Http.Answers;

/// <summary>Converts values of the JSON contract into those of the client's public API.</summary>
internal static class AnswerConversions
{
    public static DateTimeOffset ToOffset(this WallTime time) => DateTimeOffset.FromUnixTimeMilliseconds(time.UnixMilliseconds);

    public static (IReadOnlyList<TItem> Items, string? Next) Select<TEntry, TItem>(this PageAnswer<TEntry> page, Func<TEntry, TItem> convert) =>
        ([.. page.Items.Select(convert)], page.Next);
}
