using System.Buffers;

namespace OrleansStore.Cli.Documents;

/// <summary>The text of one document in a file, which need not be valid JSON.</summary>
/// <param name="Line">The line in which it begins, from 1.</param>
/// <param name="Text">Its bytes.</param>
/// <param name="Problem">Why it has no text, as part of a sentence; null if it has one.</param>
internal sealed record DocumentText(long Line, ReadOnlyMemory<byte> Text, string? Problem = null);

/// <summary>Cuts JSON Lines and JSON arrays into the texts of their documents. It holds one document at a time.</summary>
/// <remarks>
/// A JSON parser cannot continue after an error, so this follows only strings and brackets. A document ends outside all its brackets, at the end of a line or
/// of an array's element. One that lacks a closing bracket ends before the next line that looks like the start of a document.
/// </remarks>
/// <param name="maxBytes">The size of the largest document.</param>
internal sealed class DocumentSplitter(int maxBytes)
{
    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly List<DocumentText> _found = [];

    // The place in the file. The indentation is that of the current line, and counts on while the line is blank.
    private long _line = 1;
    private long _indentation;
    private bool _isLineBlank = true;
    private bool _followsReturn;
    private bool _isInArray;

    // The current document, if there is one.
    private Open? _open;

    /// <summary>Returns the documents that end in the next bytes of the file. The list is valid until the next call.</summary>
    public IReadOnlyList<DocumentText> Add(ReadOnlySpan<byte> bytes)
    {
        _found.Clear();
        foreach (var next in bytes)
        {
            if (next is (byte)'\n' or (byte)'\r')
            {
                EndLine(next);
            }
            else
            {
                Take(next);
            }

            _followsReturn = next == '\r';
        }

        return _found;
    }

    /// <summary>Returns the last document, and the problem of an array without an end.</summary>
    public IReadOnlyList<DocumentText> Complete()
    {
        _found.Clear();
        var isCutInside = _open is { Depth: > 0 };
        EndDocument();
        if (_isInArray && !isCutInside)
        {
            _found.Add(new(_line, default, "the array has no closing ], so the file may be truncated"));
        }

        return _found;
    }

    private void EndLine(byte next)
    {
        if (_open is { Depth: > 0 } open)
        {
            (open.IsInString, open.IsEscaped) = (false, false);
            Append(next);
        }
        else
        {
            EndDocument();
        }

        _line += next == '\n' && _followsReturn ? 0 : 1;
        (_indentation, _isLineBlank) = (0, true);
    }

    private void Take(byte next)
    {
        if (next is (byte)' ' or (byte)'\t')
        {
            _indentation += _isLineBlank ? 1 : 0;
            Append(next);
            return;
        }

        if (_isLineBlank && next == '{' && _open is { } unclosed && BeginsAnother(unclosed))
        {
            EndDocument();
        }

        _isLineBlank = false;
        if (_isInArray && next is (byte)',' or (byte)']' && _open is null or { Depth: 0, IsInString: false })
        {
            EndDocument();
            _isInArray = next == ',';
        }
        else if (_open is null && next == '[' && !_isInArray)
        {
            _isInArray = true;
        }
        else if (_open is not null || !Utf8Mark.Contains(next))
        {
            _open ??= new Open(_line, _indentation);
            _open.Follow(next, _line);
            Append(next);
        }
    }

    // Files that were joined have a byte-order mark between their documents.
    private static ReadOnlySpan<byte> Utf8Mark => [0xEF, 0xBB, 0xBF];

    /// <summary>Whether an object at the start of a line is a new document. A valid array is never cut within an element.</summary>
    private bool BeginsAnother(Open open) => _indentation <= open.Indentation && (!open.ExpectsValue || (!_isInArray && open.BeginsAsOneLine));

    private void Append(byte next)
    {
        if (_open is not null && _text.WrittenCount <= maxBytes)
        {
            _text.GetSpan(1)[0] = next;
            _text.Advance(1);
        }
    }

    private void EndDocument()
    {
        if (_open is { } open)
        {
            // Lines that were copied from an array still have their commas.
            _found.Add(_text.WrittenCount > maxBytes
                ? new(open.Line, default, $"it has more than {maxBytes} bytes")
                : new(open.Line, _text.WrittenSpan.TrimEnd(", \t\r\n"u8).ToArray()));
            _text.ResetWrittenCount();
            _open = null;
        }
    }

    /// <summary>The strings and brackets of a document that has begun.</summary>
    private sealed class Open(long line, long indentation)
    {
        // One bit for each open bracket, which is set for an array. The innermost is the lowest.
        private ulong _arrays;
        private byte _last;

        public long Line => line;

        public long Indentation => indentation;

        public long Depth { get; private set; }

        public bool IsInString { get; set; }

        public bool IsEscaped { get; set; }

        /// <summary>Whether the first line has more than the opening bracket.</summary>
        public bool BeginsAsOneLine { get; private set; }

        public bool ExpectsValue => _last is (byte)':' or (byte)'[' || (_last == ',' && (_arrays & 1) == 1);

        public void Follow(byte next, long currentLine)
        {
            BeginsAsOneLine |= _last != 0 && currentLine == line;
            if (IsInString)
            {
                IsInString = IsEscaped || next != '"';
                IsEscaped = !IsEscaped && next == '\\';
                return;
            }

            _last = next;
            IsInString = next == '"';
            if (next is (byte)'{' or (byte)'[')
            {
                Depth++;
                _arrays = (_arrays << 1) | (next == '[' ? 1UL : 0);
            }
            else if (next is (byte)'}' or (byte)']' && Depth > 0)
            {
                Depth--;
                _arrays >>= 1;
            }
        }
    }
}
