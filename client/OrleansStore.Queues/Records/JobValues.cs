using System.Buffers;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansStore.Client.Typed;
using OrleansStore.Contract.Jobs;
using OrleansStore.Names;

namespace OrleansStore.Queues.Records;

/// <summary>Converts the values of jobs to and from JSON. Safe for concurrent use.</summary>
internal sealed class JobValues<T>(JsonTypeInfo<T> typeInfo)
{
    private readonly JsonValueSerializer<T> _serializer = new(typeInfo);

    /// <exception cref="ArgumentException">The value is too large.</exception>
    public JsonElement Write(T value)
    {
        var buffer = new ArrayBufferWriter<byte>();
        _serializer.Serialize(value, buffer);
        var reader = new Utf8JsonReader(buffer.WrittenSpan);
        return buffer.WrittenCount <= QueueLimits.MaxValueBytes
            ? JsonElement.ParseValue(ref reader)
            : throw new ArgumentException(QueueLimits.DescribeLargeValue(buffer.WrittenCount), nameof(value));
    }

    /// <summary>Returns the step that adds a job.</summary>
    /// <exception cref="ArgumentException">The value, the delay or the id is too large.</exception>
    public JobStep CreateStep(StoredQueue queue, T value, string? id, TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, StoreLimits.MaxTimeToLive);
        return new JobStep(QueueAction.Enqueue, id is null ? null : LayerName.CheckId(id), Value: Write(value), Now: queue.OwnTime)
        {
            Delay = delay > TimeSpan.Zero ? TimeSpan.FromMilliseconds(Math.Ceiling(delay.TotalMilliseconds)) : null,
            Trace = Activity.Current is { IdFormat: ActivityIdFormat.W3C } span ? span.Id : null,
        };
    }

    /// <exception cref="FormatException">The value does not fit the type.</exception>
    public T Read(JsonElement value) => JobShape.FindMismatch(typeInfo, value) is { } mismatch && JobShape.FindMismatch(_serializer.Contract, value) is not null
        ? throw new FormatException(mismatch)
        : _serializer.Deserialize(JsonMarshal.GetRawUtf8Value(value).ToArray());

    /// <summary>Reads the value of a listed job. A constructor or converter can throw anything, and one such job must not hide the others.</summary>
    /// <returns>The value, or the default; and the error of the job together with the reason why its value cannot be read.</returns>
    public (T? Value, string? Error) TryRead(JsonElement value, string? error)
    {
        try
        {
            return (Read(value), error);
        }
        catch (Exception failure)
        {
            return (default, error?.Contains(failure.Message, StringComparison.Ordinal) == true ? error : $"{error} {failure.Message}".TrimStart());
        }
    }
}
