namespace OrleansStore.Cli.Records;

/// <summary>The id of a write.</summary>
/// <param name="Key">The idempotency key.</param>
/// <param name="Made">
/// The time at which the tool generated the key; no attempt of the write is older. Null if the user gave the key, which may have been used before.
/// </param>
internal readonly record struct WriteId(string Key, DateTimeOffset? Made);
