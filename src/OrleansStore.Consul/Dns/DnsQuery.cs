using DNS.Protocol;
using DNS.Protocol.ResourceRecords;

namespace OrleansStore.Consul.Dns;

/// <summary>A received DNS message, which encodes its response within the size that the client accepts.</summary>
internal sealed class DnsQuery
{
    /// <summary>The longest query that is read. A real one has less than 600 bytes.</summary>
    public const int MaxBytes = 1024;

    private const int PlainUdpBytes = 512;

    // Larger datagrams risk fragmentation.
    private const int MaxUdpBytes = 1232;
    private const int MaxNameBytes = 255;
    private const int BadVersion = 1;

    private readonly Header _header;
    private readonly ResourceRecord? _options;

    private DnsQuery(Header header, Question? question, ResourceRecord? options) => (_header, Question, _options) = (header, question, options);

    /// <summary>The question; null if the message is malformed or does not have exactly one.</summary>
    public Question? Question { get; }

    /// <summary>The error for a message that is no query that the server can answer; null for one that is.</summary>
    public ResponseCode? Error => _header.OperationCode != OperationCode.Query ? ResponseCode.NotImplemented
        : Question is null ? ResponseCode.FormatError
        : Question.Class is not (RecordClass.IN or RecordClass.ANY) ? ResponseCode.Refused
        : HasUnknownVersion ? ResponseCode.NoError
        : null;

    // RFC 6891, section 6.1.3: the time to live of the option record holds the upper bits of the response code, the version, and flags.
    private bool HasUnknownVersion => _options is not null && (((uint)_options.TimeToLive.TotalSeconds >> 16) & 0xFF) != 0;

    /// <summary>Returns null for a message that gets no response: one without a header, or a response, which could start a loop between servers.</summary>
    public static DnsQuery? Parse(byte[] message)
    {
        if (message.Length < Header.SIZE || Header.FromArray(message) is not { Response: false } header)
        {
            return null;
        }

        if (header is not { QuestionCount: 1, AnswerRecordCount: 0, AuthorityRecordCount: 0, AdditionalRecordCount: <= 2 } || message.Length > MaxBytes)
        {
            return new(header, null, null);
        }

        try
        {
            var question = Question.FromArray(message, Header.SIZE, out var end);
            var options = ResourceRecord.GetAllFromArray(message, end, header.AdditionalRecordCount).FirstOrDefault(static each => each.Type == RecordType.OPT);
            return new(header, question.Name.Size <= MaxNameBytes ? question : null, options);
        }
        catch (Exception exception) when (exception is ArgumentException or IndexOutOfRangeException)
        {
            // This is how the library reports a truncated message, or a loop of pointers.
            return new(header, null, null);
        }
    }

    /// <summary>Encodes the response. Answers that do not fit are left out, and over UDP the response then asks the client to retry over TCP.</summary>
    public byte[] Respond(ResponseCode code, IReadOnlyList<DnsAnswer> answers, bool isUdp)
    {
        var isAuthoritative = Error is null && code is ResponseCode.NoError or ResponseCode.NameError;
        var header = new Header
        {
            Id = _header.Id,
            Response = true,
            OperationCode = _header.OperationCode,
            RecursionDesired = _header.RecursionDesired,
            AuthorativeServer = isAuthoritative,
            ResponseCode = code,
        };
        var response = new Response(header, Question is null ? [] : [Question], [], isAuthoritative && answers.Count == 0 ? [DnsRecords.Authority] : [], []);
        if (_options is not null)
        {
            var extendedCode = TimeSpan.FromSeconds(HasUnknownVersion ? BadVersion << 24 : 0);
            response.AdditionalRecords.Add(new ResourceRecord(new Domain(Array.Empty<string>()), [], RecordType.OPT, (RecordClass)MaxUdpBytes, extendedCode));
        }

        var maxBytes = isUdp ? Math.Clamp((int?)_options?.Class ?? 0, PlainUdpBytes, MaxUdpBytes) : ushort.MaxValue;
        response.Truncated = !TryAdd(response, answers, maxBytes) && isUdp;
        return response.ToArray();
    }

    private static bool TryAdd(Response response, IReadOnlyList<DnsAnswer> answers, int maxBytes)
    {
        var (size, described) = (response.Size, new HashSet<string>());
        foreach (var answer in answers)
        {
            var additional = answer.Additional is { } address && described.Add(address.Name.ToString()) ? address : null;
            size += answer.Record.Size + (additional?.Size ?? 0);
            if (size > maxBytes)
            {
                return false;
            }

            response.AnswerRecords.Add(answer.Record);
            if (additional is not null)
            {
                response.AdditionalRecords.Add(additional);
            }
        }

        return true;
    }
}
