using System.Text;
using System.Text.Json;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Keys;

namespace OrleansStore.Cli.Transfer;

/// <summary>The file of an import: splits it into records, and checks that it is complete.</summary>
internal sealed class ImportSource
{
    public const string Formats =
        "Import reads one JSON object per line, the array of `consul kv export`, or the object of `etcdctl get -w json`, without comments or other text.";

    private const string ImportTheRest = "To import the records before that point, add --allow-partial.";

    private static readonly string[] EtcdMembers = ["header", "kvs", "count", "more"];

    private readonly Stream _text;
    private readonly ImportOptions _options;
    private long _records;
    private bool _hasFrame;
    private bool _describesKeyspaces;
    private string? _skippedProblem;

    // The number of records before the first line of the export that is being read; null after its last line.
    private long? _frameStart;

    private ImportSource(TextInput text, ImportOptions options)
    {
        (_text, _options, Encoding) = (text.Stream, options, text.Encoding);
        Format = options.Format == ImportFormat.Auto ? FormatOf(text.Beginning.Span) ?? ImportFormat.Ndjson : options.Format;
        Foreign = new ForeignExport(Format, options.From, options.LeasesEnd);
    }

    /// <summary>The format of the file. Never <see cref="ImportFormat.Auto"/>.</summary>
    public ImportFormat Format { get; }

    /// <summary>The encoding of the file, or null for UTF-8.</summary>
    public string? Encoding { get; }

    /// <summary>The word for a part of the file in messages: "line", or "record" if the file is one JSON document.</summary>
    public string Unit => IsLines ? "line" : "record";

    /// <summary>The reader for records of Consul and etcd.</summary>
    public ForeignExport Foreign { get; }

    /// <summary>Whether the file is the export of a single empty keyspace. Valid after the end of the file.</summary>
    public bool IsEmptyExport => Format == ImportFormat.Ndjson && _records == 0 && !_describesKeyspaces;

    /// <summary>Whether a part of the file is known to be valid. If none is, the file has another format, and it cannot help to skip parts.</summary>
    public bool HasValidPart { get; private set; }

    /// <summary>Whether each line of the file is a part.</summary>
    public bool IsLines => Format is ImportFormat.Ndjson or ImportFormat.NdjsonText;

    /// <summary>Opens a file, which is left open. It is checked as a whole first, unless it comes through a pipe.</summary>
    /// <exception cref="ImportFileException">The file is compressed, partial or ambiguous.</exception>
    public static async Task<ImportSource> OpenAsync(Stream input, ImportOptions options, CancellationToken cancellationToken)
    {
        long? start = input.CanSeek ? input.Position : null;
        var source = await OpenTextAsync(input, options, cancellationToken);
        if (start is not { } position)
        {
            return source;
        }

        await source.CheckAsync(cancellationToken);
        input.Position = position;
        var reopened = await OpenTextAsync(input, options, cancellationToken);
        reopened.HasValidPart = source.HasValidPart;
        return reopened;
    }

    public static bool IsBlank(ReadOnlySpan<byte> part) => part.Length <= TransferRecord.MaxLineBytes && part.Trim(" \r\t"u8).IsEmpty;

    /// <summary>Reads the parts of the file, in their order; some may be blank.</summary>
    /// <exception cref="FormatException">While enumerating: the rest of the file cannot be split into parts.</exception>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(CancellationToken cancellationToken) => Format switch
    {
        ImportFormat.Consul => JsonArrayReader.ReadAsync(_text, null, TransferRecord.MaxLineBytes, null, cancellationToken),
        ImportFormat.Etcd => JsonArrayReader.ReadAsync(_text, "kvs", TransferRecord.MaxLineBytes, Foreign.ReadMember, cancellationToken),
        _ => LineReader.ReadAsync(_text, TransferRecord.MaxLineBytes, cancellationToken),
    };

    /// <summary>Counts a part. Called once for each part that is not blank, including skipped ones.</summary>
    /// <returns>The first or last line of an export, or null if the part is to be a record.</returns>
    /// <exception cref="ImportFileException">Records are missing between the first and the last line.</exception>
    public ExportFrame? Classify(ReadOnlyMemory<byte> part)
    {
        if (IsLines && part.Span.IndexOf("}\r{"u8) >= 0)
        {
            throw new ImportFileException("The lines of the file end with a carriage return only. Save the file with LF or CRLF line ends.");
        }

        if (ExportFrame.TryRead(part) is not { } frame)
        {
            // A comment is reported when it is parsed, and must not look like a surplus record.
            _records += IsLines && IsComment(part.Span) ? 0 : 1;
            return null;
        }

        if (!IsLines)
        {
            // As records of Consul, they would lose their keyspaces, content types and expiries.
            throw new ImportFileException("The file is an export of ostore in one JSON array. Import it with: jq -c '.[]' FILE | ostore import -");
        }

        if (frame.Keyspaces is not null)
        {
            RequireLastLine();
            (_hasFrame, _frameStart, HasValidPart) = (true, _records, true);
            _describesKeyspaces |= frame.OnlyKeyspace is null;
            return frame;
        }

        if (frame.Records is null && !_options.AllowsPartial)
        {
            throw new ImportFileException($"The export has failed after {_records} records. Export again, or add --allow-partial.");
        }

        var found = _records - (_frameStart ?? 0);
        _frameStart = null;
        return found == frame.Records || _options.AllowsPartial
            ? frame
            : throw new ImportFileException(
                $"The export wrote {frame.Records} records, but the file holds {found}. If it was edited on purpose, add --allow-partial.");
    }

    /// <summary>Reads the record of a part.</summary>
    /// <exception cref="FormatException">The part is not a valid record. The message is a clause that gives the reason.</exception>
    /// <exception cref="ImportFileException">It conflicts with an earlier record.</exception>
    public TransferRecord Parse(ReadOnlyMemory<byte> part)
    {
        if (part.Length > TransferRecord.MaxLineBytes)
        {
            throw new FormatException($"it has more than {TransferRecord.MaxLineBytes} bytes");
        }

        if (IsLines && FindForeignSyntax(part.Span) is { } reason)
        {
            throw new FormatException(reason);
        }

        var record = IsLines
            ? TransferRecord.Parse(part, valuesAreText: Format == ImportFormat.NdjsonText, out var mayBePlainText)
            : Foreign.Parse(part, out mayBePlainText);
        HasValidPart = true;

        // With --format the caller has said how values are encoded.
        return mayBePlainText && _options.Format == ImportFormat.Auto
            ? throw new ImportFileException($"The value of {KeyText.Show(record.Key)} can be plain text or base64. " + (IsLines
                ? "Add --format ndjson-text if the values are text, or --format ndjson if they are base64."
                : "Add --format consul if the values are base64. Import text with: jq -c '.[]' FILE | ostore import - --format ndjson-text"))
            : record;
    }

    /// <summary>Looks at a part that <c>--skip</c> leaves out, until one has turned out to be valid.</summary>
    public void NoteSkipped(ReadOnlyMemory<byte> part)
    {
        if (IsLines && !HasValidPart)
        {
            try
            {
                TransferRecord.Parse(part, valuesAreText: Format == ImportFormat.NdjsonText, out _);
                HasValidPart = true;
            }
            catch (FormatException e)
            {
                _skippedProblem ??= FindForeignSyntax(part.Span) ?? e.Message;
            }
        }
    }

    /// <summary>Checks that no missing or skipped lines hide the lack of any record. Called after all parts were parsed or skipped.</summary>
    /// <exception cref="ImportFileException">The file is empty, or has another format.</exception>
    public void RequireContent()
    {
        if (IsLines && !HasValidPart && _skippedProblem is { } problem)
        {
            throw new ImportFileException($"No line of the file is a record. The first one is invalid: {problem.TrimEnd('.')}. {Formats}");
        }

        if (IsLines && _records == 0 && !_hasFrame && !_options.AllowsPartial)
        {
            throw new ImportFileException("The file is empty, so the export or its copy may have failed. If that is intended, add --allow-partial.");
        }
    }

    /// <summary>Checks that the file is a whole export. Called after its end.</summary>
    /// <exception cref="ImportFileException">It is partial.</exception>
    public void RequireComplete()
    {
        RequireLastLine();
        if (!_options.AllowsPartial)
        {
            Foreign.RequireComplete(_records);
        }
    }

    private static async Task<ImportSource> OpenTextAsync(Stream input, ImportOptions options, CancellationToken cancellationToken)
    {
        var text = await TextInput.OpenAsync(input, beginning => FormatOf(beginning.Span) is not null, cancellationToken);
        return text.Beginning.Span is [0x1F, 0x8B, ..]
            ? throw new ImportFileException("The file is compressed with gzip. Import it with: gunzip -c FILE | ostore import -")
            : new ImportSource(text, options);
    }

    private static bool IsComment(ReadOnlySpan<byte> line) => line.TrimStart(" \t"u8) is [(byte)'#', ..] or [(byte)'/', (byte)'/' or (byte)'*', ..];

    /// <summary>Names the causes of an invalid line that the message of the JSON parser would obscure.</summary>
    private static string? FindForeignSyntax(ReadOnlySpan<byte> line) => IsComment(line) ? "it is a comment, which JSON does not allow"
        : line.Trim(" \t\r"u8) is [(byte)'{'] ? "it is only the start of an object; put each on one line with: jq -c . FILE"
        : null;

    private void RequireLastLine()
    {
        if (_frameStart is { } start && !_options.AllowsPartial)
        {
            throw new ImportFileException(
                $"The export is truncated: it ends after {_records - start} records, without its last line. If that is intended, add --allow-partial.");
        }
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var (number, last) = (0L, ReadOnlyMemory<byte>.Empty);
        try
        {
            await foreach (var part in ReadAsync(cancellationToken))
            {
                number++;
                if (!IsBlank(part.Span))
                {
                    last = Classify(part) is null && number > _options.Skip && !IsValid(part) ? part.ToArray() : default;
                }
            }
        }
        catch (FormatException e)
        {
            if (!_options.AllowsPartial)
            {
                throw new ImportFileException($"The file cannot be read at record {_records + 1}, because {e.Message}. {ImportTheRest}", e);
            }
        }

        RequireComplete();
        if (!_options.AllowsPartial && EndsEarly(last.Span))
        {
            throw new ImportFileException($"The file is truncated: it ends within line {number}. {ImportTheRest}");
        }
    }

    // The import stops at an invalid record, and reports it with its number.
    private bool IsValid(ReadOnlyMemory<byte> part)
    {
        try
        {
            Parse(part);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    /// <summary>Returns whether a line is the beginning of a JSON object that lacks its end.</summary>
    private static bool EndsEarly(ReadOnlySpan<byte> line)
    {
        try
        {
            var json = new Utf8JsonReader(line, isFinalBlock: false, default);
            return line.Length <= TransferRecord.MaxLineBytes && json.Read() && !json.TrySkip();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>Detects the format from the start of a text. Returns null if more bytes are needed.</summary>
    private static ImportFormat? FormatOf(ReadOnlySpan<byte> beginning)
    {
        var text = beginning.TrimStart(" \t\r\n"u8);
        if (text.IsEmpty)
        {
            return null;
        }

        if (text[0] != (byte)'{')
        {
            return text[0] == (byte)'[' ? ImportFormat.Consul : ImportFormat.Ndjson;
        }

        // The name of the first member distinguishes an etcd export from a record.
        try
        {
            var reader = new Utf8JsonReader(text, isFinalBlock: false, default);
            return !reader.Read() || !reader.Read() ? null
                : reader.TokenType == JsonTokenType.PropertyName && EtcdMembers.Contains(reader.GetString()) ? ImportFormat.Etcd
                : ImportFormat.Ndjson;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or DecoderFallbackException)
        {
            // Errors in the line are reported later, when it is parsed.
            return ImportFormat.Ndjson;
        }
    }
}
