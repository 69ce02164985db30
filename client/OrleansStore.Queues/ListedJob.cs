namespace OrleansStore.Queues;

/// <summary>A job as a list has shown it. It can be cancelled or rescheduled until it next moves.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed class ListedJob<T>
{
    internal ListedJob(StoreKey key) => Key = key;

    /// <summary>The <see cref="Job{T}.Id"/>; null if the record is no job.</summary>
    public string? Id { get; internal init; }

    /// <summary>The <see cref="Job{T}.Token"/>.</summary>
    public string Token { get; internal init; } = "";

    /// <summary>The value; the default if it cannot be read.</summary>
    public T? Value { get; internal init; }

    /// <summary>When the job is due, when its claim ends, or when it died.</summary>
    public DateTimeOffset Time { get; internal init; }

    /// <summary>The number of attempts that have started.</summary>
    public int Attempts { get; internal init; }

    /// <summary>Why the last attempt failed, or why the value cannot be read; otherwise null.</summary>
    public string? Error { get; internal init; }

    internal StoreKey Key { get; }

    internal string Json { get; init; } = "";
}
