using System.Runtime.InteropServices;
using System.Text.Json;

namespace OrleansStore.Contract.Jobs;

/// <summary>The limits of queues. infra/docs/guides/queues.md states them for users.</summary>
internal static class QueueLimits
{
    /// <summary>The longest name, including the prefixes of its namespaces.</summary>
    public const int MaxNameBytes = 640;

    public const int MaxValueBytes = 128 * 1024;
    public const int MaxBodyBytes = 2 * MaxValueBytes;

    /// <summary>The largest body of a failure. Its error may quote a whole response, of which only the start is kept.</summary>
    public const int MaxFailureBytes = 4 * 1024 * 1024;

    public const int MaxErrorLength = 2000;
    public const int MaxClaimedJobs = 100;
    public const int MaxSchedules = 1000;

    /// <summary>The size at which a claim or a page takes no further job. A larger record is not a job.</summary>
    public const int MaxPageBytes = 1024 * 1024;

    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    public static int MaxBodyBytesOf(QueueAction action) => action == QueueAction.Fail ? MaxFailureBytes : MaxBodyBytes;

    /// <exception cref="StoreException">The value is too large.</exception>
    public static JsonElement CheckValue(JsonElement value) => JsonMarshal.GetRawUtf8Value(value).Length is > MaxValueBytes and var bytes
        ? throw new StoreException(ErrorCode.ValueTooLarge, DescribeLargeValue(bytes))
        : value;

    public static string DescribeLargeValue(int bytes) => $"The job has {bytes} bytes, and the limit is {MaxValueBytes}. Store its data in a record or file.";
}
