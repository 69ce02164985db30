using System.Globalization;
using System.Text;
using OrleansStore.Documents.Names;

namespace OrleansStore.Queues.Records;

/// <summary>The keys of a queue. This is a stored format, which infra/docs/guides/queues.md describes.</summary>
/// <remarks>
/// A job moves to a new key with each change, and no key is ever used twice. The existence of a key therefore proves that the job is unchanged, and any
/// replica that has the key has its only value.
/// </remarks>
internal sealed class QueueKeys(string name)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss.fffffff'Z'";
    private const int TimeLength = 24;

    // It keeps the order of jobs that one process enqueues at the same reading of its clock.
    private static int _sequence;

    public string Name => name;

    public string All { get; } = LayerName.ToPrefix(name) + "queue/";

    public string Waiting => All + "waiting/";

    public string Running => All + "running/";

    public string Dead => All + "dead/";

    public string Workers => All + "workers/";

    public static StoreKey New(string prefix, DateTimeOffset time) =>
        StoreKey.FromText(FormattableString.Invariant($"{At(prefix, time)}-{Interlocked.Increment(ref _sequence):x8}{Guid.NewGuid():N}"));

    public static string At(string prefix, DateTimeOffset time) => prefix + time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    /// <summary>A key without a time was not written by this library. It is due at once, and then becomes a dead letter unless it holds a job.</summary>
    public static DateTimeOffset TimeOf(string prefix, StoreKey key) => key.Bytes.Span[Encoding.UTF8.GetByteCount(prefix)..] is { Length: >= TimeLength } rest
        && DateTimeOffset.TryParseExact(
            Encoding.UTF8.GetString(rest[..TimeLength]), TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time
        : DateTimeOffset.MinValue;

    public StoreKey Reservation(string id) => StoreKey.FromText($"{All}ids/{LayerName.EncodeId(id)}");

    public StoreKey DeadLetter(string id) => StoreKey.FromText(Dead + LayerName.EncodeId(id));
}
