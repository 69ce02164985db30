using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansStore.Service.Access.Audit;

namespace OrleansStore.Datacenters.Access.Audit;

/// <summary>An event as the audit log stores it. Its texts are printable and limited in length, and equal entries can be summed up.</summary>
/// <param name="Kind">The name of the kind of event.</param>
/// <param name="Datacenter">The datacenter that received the request.</param>
internal sealed record AuditEntry(string Kind, string Datacenter)
{
    public const string ChangeKind = "change";
    public const string DroppedKind = "dropped";
    public const int MaxDetailLength = 2048;

    // The texts are already printable, and the file is not HTML.
    private static readonly JsonWriterOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public string? Operation { get; init; }

    public string? User { get; init; }

    public string? Credential { get; init; }

    public string? Subject { get; init; }

    public string? Impersonator { get; init; }

    public string? Address { get; init; }

    public string? Right { get; init; }

    public string? Keyspace { get; init; }

    public string? Key { get; init; }

    public string? Detail { get; init; }

    public string? Error { get; init; }

    /// <summary>Whether the entry stands for different events, and has only the fields that they share.</summary>
    public bool IsMerged { get; init; }

    public bool IsChange => Kind == ChangeKind;

    public static AuditEntry Of(AuditEvent source) => new(NameOf(source.Kind), source.Datacenter)
    {
        Operation = AuditText.Of(source.Operation),
        User = AuditText.Of(source.User),
        Credential = AuditText.Of(source.CredentialId),
        Subject = AuditText.Of(source.Subject),
        Impersonator = AuditText.Of(source.Impersonator),
        Address = AuditText.Of(source.Address),
        Right = source.Right,
        Keyspace = AuditText.Of(source.Keyspace),
        Key = source.Key is { } key ? AuditText.Of(key.Span) : null,
        Detail = AuditText.Of(source.Detail, source.Kind == AuditEventKind.Change ? MaxDetailLength : AuditText.MaxLength),
        Error = source.Error is { } error ? JsonNamingPolicy.KebabCaseLower.ConvertName(error.ToString()) : null,
    };

    /// <summary>Returns one line of JSON, with its line feed.</summary>
    /// <param name="time">The time of the event, or of the last of several.</param>
    /// <param name="count">The number of events.</param>
    public byte[] Encode(DateTimeOffset time, long count)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, Json))
        {
            json.WriteStartObject();
            json.WriteString("time", time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
            (string Name, string? Text)[] fields =
            [
                ("datacenter", Datacenter), ("kind", Kind), ("operation", Operation), ("user", User), ("credential", Credential), ("subject", Subject),
                ("impersonator", Impersonator), ("address", Address), ("right", Right), ("keyspace", Keyspace), ("key", Key), ("detail", Detail),
                ("error", Error),
            ];
            foreach (var (name, text) in fields.Where(static field => field.Text is not null))
            {
                json.WriteString(name, text);
            }

            if (IsMerged)
            {
                json.WriteBoolean("merged", true);
            }

            json.WriteNumber("count", count);
            json.WriteEndObject();
        }

        return [.. buffer.WrittenSpan, (byte)'\n'];
    }

    private static string NameOf(AuditEventKind kind) => kind switch
    {
        AuditEventKind.Refused => "refused",
        AuditEventKind.WouldRefuse => "would-refuse",
        AuditEventKind.Change => ChangeKind,
        _ => "root-use",
    };
}
