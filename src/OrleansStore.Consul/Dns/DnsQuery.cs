using DNS.Protocol;
using DNS.Protocol.ResourceRecords;

namespace OrleansStore.Consul.Dns;

/// <summary>A received DNS message, which encodes its response within the size that the client accepts.</summary>
internal sealed class DnsQuery
{
    /// <summary>The longest query that is read. A real one has less than 600 bytes.</summary>
    public const int MaxBytes = 1024;

    /// <summary>The most that a datagram can carry over IPv4.</summary>
    public const int MaxUdpBytes = 65_507;

    private const int PlainUdpBytes = 512;
    private const int AdvertisedUdpBytes = 1232;
    private const int MinRecordBytes = 12;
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
        var maxBytes = isUdp ? Math.Clamp((int?)_options?.Class ?? 0, PlainUdpBytes, MaxUdpBytes) : ushort.MaxValue;

        // The size of a record depends on the others, so a binary search finds how many fit. It tries the highest number first.
        var (low, high) = (1, Math.Min(answers.Count, maxBytes / MinRecordBytes));
        byte[]? longest = null;
        for (var count = high; low <= high; count = (low + high) / 2)
        {
            var message = Encode(code, answers, count, isUdp);
            (longest, low, high) = message.Length <= maxBytes ? (message, count + 1, high) : (longest, low, count - 1);
        }

        return longest ?? Encode(code, answers, 0, isUdp);
    }

    private byte[] Encode(ResponseCode code, IReadOnlyList<DnsAnswer> answers, int count, bool isUdp)
    {
        var isAuthoritative = Error is null && code is ResponseCode.NoError or ResponseCode.NameError;
        IResourceRecord[] authority = isAuthoritative && answers.Count == 0 ? [DnsRecords.Authority] : [];
        var additional = answers.Take(count).SelectMany(static answer => answer.Additional)
            .DistinctBy(static record => (record.Name.ToString(), Convert.ToHexString(record.Data)))
            .ToList();
        if (_options is not null)
        {
            var extendedCode = TimeSpan.FromSeconds(HasUnknownVersion ? BadVersion << 24 : 0);
            additional.Add(new ResourceRecord(new Domain(Array.Empty<string>()), [], RecordType.OPT, (RecordClass)AdvertisedUdpBytes, extendedCode));
        }

        var header = new Header
        {
            Id = _header.Id,
            Response = true,
            OperationCode = _header.OperationCode,
            RecursionDesired = _header.RecursionDesired,
            AuthorativeServer = isAuthoritative,
            Truncated = isUdp && count < answers.Count,
            ResponseCode = code,
            QuestionCount = Question is null ? 0 : 1,
            AnswerRecordCount = count,
            AuthorityRecordCount = authority.Length,
            AdditionalRecordCount = additional.Count,
        };
        return DnsWriter.Write(header, Question, [.. answers.Take(count).Select(static answer => answer.Record), .. authority, .. additional]);
    }
}
