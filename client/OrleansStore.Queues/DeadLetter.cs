namespace OrleansStore.Queues;

/// <summary>A job that has used up its attempts. It stays until it is retried or deleted.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
/// <param name="Id">Names this letter for a retry or deletion.</param>
/// <param name="JobId">The <see cref="Job{T}.Id"/>; null if the record is no job.</param>
/// <param name="Value">The value; the default if it cannot be read.</param>
/// <param name="Json">The value as it is stored.</param>
/// <param name="Attempts">The number of attempts.</param>
/// <param name="Error">The type and message of the last exception and of its causes, or another reason.</param>
/// <param name="FailedAt">When the job became a dead letter.</param>
public sealed record DeadLetter<T>(string Id, string? JobId, T? Value, string Json, int Attempts, string Error, DateTimeOffset FailedAt);
