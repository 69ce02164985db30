namespace OrleansStore.Service.Watches;

/// <summary>The place at which a watch begins in one bucket.</summary>
/// <param name="Feed">The feed of the bucket.</param>
/// <param name="Splits">The number of splits that lie behind the watch.</param>
/// <param name="Position">The last delivered revision, if the watch resumes from a token.</param>
internal readonly record struct FeedStart(BucketFeed Feed, int Splits = 0, Revision Position = default);
