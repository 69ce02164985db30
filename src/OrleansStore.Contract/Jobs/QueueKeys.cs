using System.Buffers;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using OrleansStore.Names;

namespace OrleansStore.Contract.Jobs;

/// <summary>The keys of a queue. This is a stored format, which infra/docs/guides/queues.md describes.</summary>
/// <remarks>
/// A job has the key <c>STATE/TIME-UNIQUE{GROUP}REST</c>, and no key is used twice. The last two parts are its token. The group is a partition key, so a job
/// moves within one bucket.
/// </remarks>
internal sealed class QueueKeys
{
    /// <summary>The number of consecutive jobs of one writer that share a group.</summary>
    public const int GroupSize = 256;

    private const string Marker = "/@queue/";
    private const string TimeFormat = "yyyyMMdd'T'HHmmss.fffffff'Z'";
    private const int TimeLength = 24;
    private const int TokenLength = 32;
    private const int GroupLength = 8;

    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdef"u8);

    /// <exception cref="StoreException"><see cref="ErrorCode.BadRequest"/>: the name is invalid.</exception>
    public QueueKeys(string name)
    {
        Name = IsName(name) ? name : throw new StoreException(
            ErrorCode.BadRequest, $"The name of a queue is a text of 1 to {QueueLimits.MaxNameBytes} bytes that does not contain '/@queue' or '/@doc'.");
        (All, Waiting, Running, Dead, Schedules) = (Below(""), Below("waiting/"), Below("running/"), Below("dead/"), Below("schedules/"));
    }

    public string Name { get; }

    public byte[] All { get; }

    public byte[] Waiting { get; }

    public byte[] Running { get; }

    public byte[] Dead { get; }

    public byte[] Schedules { get; }

    /// <summary>Returns the name of the queue that a key belongs to; null for other keys.</summary>
    public static string? NameOf(StoreKey key) => key.Namespace == NamespaceId.Default && key.Bytes.Span.IndexOf("/@queue/"u8) is > 0 and var length
        && Utf8.IsValid(key.Bytes.Span[..length]) && Encoding.UTF8.GetString(key.Bytes.Span[..length]) is var name && IsName(name)
            ? name
            : null;

    /// <summary>Returns the part of a job's key between its state and its token.</summary>
    public static string KeyStartOf(DateTimeOffset time, string unique) => $"{Format(time)}-{unique}";

    public static StoreKey JobAt(byte[] state, string start, string token) =>
        new(NamespaceId.Default, (byte[])[.. state, .. Encoding.UTF8.GetBytes($"{start}{{{token[..GroupLength]}}}{token[GroupLength..]}")]);

    /// <summary>Returns a token with the group of another one.</summary>
    public static string InGroupOf(string other, string token) => other[..GroupLength] + token[GroupLength..];

    /// <summary>Returns the bound between the jobs of a state whose times have come, and the later ones.</summary>
    public static byte[] EndOfDue(byte[] state, WallTime now) => [.. state, .. Encoding.UTF8.GetBytes(Format(ToDate(now + TimeSpan.FromMilliseconds(1))))];

    /// <summary>Returns the time of a job's key. A key that another program wrote without a time is due at once.</summary>
    public static WallTime TimeOf(byte[] state, StoreKey key) => FindTime(state, key) ?? WallTime.Zero;

    /// <summary>Returns the token of a job. A key without one yields the same token each time, which the job keeps from its next move on.</summary>
    public static string TokenOf(StoreKey key) => key.Bytes.Span is { Length: > TokenLength + 2 } bytes
        && bytes[^(TokenLength + 2)..] is [(byte)'{', .. var marked] && marked[GroupLength] == '}'
        && (byte[])[.. marked[..GroupLength], .. marked[(GroupLength + 1)..]] is var token && token.AsSpan().IndexOfAnyExcept(HexDigits) < 0
            ? Encoding.ASCII.GetString(token)
            : TokenFrom(key.Bytes.Span);

    /// <summary>Returns the token of a new job. Consecutive jobs of one process share a group, so that their commands share the writes of one log.</summary>
    /// <param name="number">The number of the job in its process. The first must be random.</param>
    /// <param name="random">At least 24 random hexadecimal digits.</param>
    public static string CreateToken(int number, string random) =>
        string.Create(CultureInfo.InvariantCulture, $"{(uint)number / GroupSize:x8}{random.AsSpan(0, TokenLength - GroupLength)}");

    public static string TokenFrom(ReadOnlySpan<byte> source) => Convert.ToHexString(SHA256.HashData(source), 0, TokenLength / 2).ToLowerInvariant();

    public static bool IsIn(byte[] state, StoreKey key) => key.Bytes.Length > state.Length && key.Bytes.Span.StartsWith(state);

    public static DateTimeOffset ToDate(WallTime time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(time.UnixMilliseconds, WallTime.MaxUnixMilliseconds));

    public static WallTime ToWall(DateTimeOffset time) => new(Math.Max(0, time.ToUnixTimeMilliseconds()));

    /// <summary>Returns the prefix of the state that a key is in; null if it is not the key of a job of this queue.</summary>
    public byte[]? StateOf(StoreKey key) => IsIn(Waiting, key) ? Waiting : IsIn(Running, key) ? Running : IsIn(Dead, key) ? Dead : null;

    /// <summary>Whether the queue can use a key below it. A waiting job needs a time, or <c>0</c> for at once.</summary>
    public bool IsUsable(StoreKey key) => IsIn(Waiting, key)
        ? key.Bytes.Span[Waiting.Length..] is [(byte)'0'] or [(byte)'0', (byte)'-', ..] || FindTime(Waiting, key) is not null
        : IsIn(Running, key) || IsIn(Dead, key) || IsIn(Schedules, key) || IsIn(Below("ids/"), key);

    /// <exception cref="ArgumentException">The id is invalid.</exception>
    public StoreKey Reservation(string id) => new(NamespaceId.Default, Below($"ids/{LayerName.EncodeId(id)}"));

    /// <exception cref="ArgumentException">The id is invalid.</exception>
    public StoreKey Schedule(string id) => new(NamespaceId.Default, Below($"schedules/{LayerName.EncodeId(id)}"));

    /// <summary>Returns the write that reserves an id for a waiting job.</summary>
    public Operation Reserve(string id, StoreKey job) => Operation.Put(Reservation(id), job.Bytes, "text/plain; charset=utf-8", Expiry.Permanent);

    /// <summary>Returns the key in a reservation, whose writer may have seen the queue through other namespaces; null if it has none.</summary>
    public StoreKey? HolderOf(ReadOnlySpan<byte> reservation) => reservation.IndexOf("/@queue/waiting/"u8) is >= 0 and var start
        && reservation[(start + Marker.Length)..] is var rest && All.Length + rest.Length <= StoreLimits.MaxKeyBytes
            ? new StoreKey(NamespaceId.Default, (byte[])[.. All, .. rest])
            : null;

    private static WallTime? FindTime(byte[] state, StoreKey key) => key.Bytes.Span[state.Length..] is { Length: >= TimeLength } rest
        && DateTimeOffset.TryParseExact(
            Encoding.UTF8.GetString(rest[..TimeLength]), TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? ToWall(time)
        : null;

    private static string Format(DateTimeOffset time) => time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    private static bool IsName(string name) => Encoding.UTF8.GetByteCount(name) is > 0 and <= QueueLimits.MaxNameBytes
        && !name.Contains("/@queue", StringComparison.Ordinal) && !name.Contains("/@doc", StringComparison.Ordinal);

    private byte[] Below(string rest) => Encoding.UTF8.GetBytes(Name + Marker + rest);
}
