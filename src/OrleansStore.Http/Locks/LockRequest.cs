using System.Text;
using OrleansStore.Http.Targets;
using OrleansStore.Http.Transactions;

namespace OrleansStore.Http.Locks;

/// <summary>The body of a lock request.</summary>
/// <param name="TimeToLive">How long the lock outlives its holder's last keep-alive.</param>
/// <param name="Wait">How long this request waits while others hold it.</param>
/// <param name="IsQueued">Whether the caller polls instead of waiting in this request. It then gets its queue entry immediately.</param>
/// <param name="Permits">The maximum number of concurrent holders.</param>
/// <param name="Value">Data that describes the holder.</param>
internal sealed record LockRequest(TimeSpan TimeToLive, TimeSpan Wait, bool IsQueued, int Permits, byte[] Value)
{
    public const int MaxBodyBytes = 16 * 1024;

    private static readonly TimeSpan DefaultTimeToLive = TimeSpan.FromSeconds(30);
    private static readonly string[] Names = ["ttl", "wait", "queue", "permits", "value", "text"];

    /// <summary>Whether the request joins the wait queue.</summary>
    public bool Waits => IsQueued || Wait > TimeSpan.Zero;

    /// <summary>Parses a body. An empty body selects the defaults.</summary>
    /// <param name="body">The body.</param>
    /// <param name="maxWait">The longest wait allowed.</param>
    /// <exception cref="MalformedJsonException">The body is not a valid lock request.</exception>
    public static LockRequest Read(ReadOnlySpan<byte> body, TimeSpan maxWait)
    {
        var request = new LockRequest(DefaultTimeToLive, TimeSpan.Zero, IsQueued: false, Permits: 1, []);
        if (body.IsEmpty)
        {
            return request;
        }

        var json = new StrictJson(body);
        var seen = json.StartObject();
        while (json.TryReadName(seen, Names, out var name))
        {
            request = name switch
            {
                "ttl" => request with { TimeToLive = ReadTime(ref json, StoreLimits.MinLockTimeToLive, StoreLimits.MaxLockTimeToLive) },
                "wait" => request with { Wait = ReadTime(ref json, TimeSpan.Zero, maxWait) },
                "queue" => request with { IsQueued = json.ReadBoolean() },
                "permits" => request with { Permits = ReadPermits(ref json) },
                _ => request with { Value = ReadValue(ref json, isText: name == "text", isGiven: request.Value.Length > 0) },
            };
        }

        json.End();
        return request;
    }

    private static TimeSpan ReadTime(ref StrictJson json, TimeSpan min, TimeSpan max)
    {
        var text = json.ReadText();
        var time = DurationText.TryReadTimeToLive(text, out var expiry) ? TimeSpan.FromMilliseconds(expiry.Milliseconds)
            : text is "0" or "0s" or "0ms" ? TimeSpan.Zero
            : (TimeSpan?)null;
        return time >= min && time <= max
            ? time.Value
            : throw json.Error($"A time from {min.TotalSeconds:0}s to {max.TotalSeconds:0}s is expected, as 500ms, 30s or 10m.");
    }

    private static int ReadPermits(ref StrictJson json) => json.ReadNumber() is >= 1 and <= StoreLimits.MaxLockPermits and var permits
        ? (int)permits
        : throw json.Error($"A number from 1 to {StoreLimits.MaxLockPermits} is expected.");

    private static byte[] ReadValue(ref StrictJson json, bool isText, bool isGiven)
    {
        var value = isText ? Encoding.UTF8.GetBytes(json.ReadText()) : json.ReadBytes();
        return isGiven ? throw json.Error("The value is given twice, as value and as text.")
            : value.Length <= StoreLimits.MaxLockValueBytes ? value
            : throw json.Error($"The value has {value.Length} bytes; at most {StoreLimits.MaxLockValueBytes} are taken.");
    }
}
