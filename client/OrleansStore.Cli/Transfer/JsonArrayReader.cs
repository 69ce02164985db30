using System.Runtime.CompilerServices;
using System.Text.Json;

namespace OrleansStore.Cli.Transfer;

/// <summary>Streams the elements of one array in a JSON text of any length. Memory use is bounded by the size limit of an element.</summary>
internal sealed class JsonArrayReader
{
    private readonly string? _member;
    private readonly int _maxElementBytes;
    private readonly Action<string, JsonElement>? _onOtherMember;
    private byte[] _buffer = new byte[64 * 1024];
    private int _start;
    private int _end;
    private bool _isComplete;
    private JsonReaderState _state;
    private Place _place = Place.Before;

    private JsonArrayReader(string? member, int maxElementBytes, Action<string, JsonElement>? onOtherMember) =>
        (_member, _maxElementBytes, _onOtherMember) = (member, maxElementBytes, onOtherMember);

    private enum Place
    {
        Before = 1,
        Inside = 2,
        After = 3,
        End = 4,
    }

    /// <summary>Reads the elements.</summary>
    /// <param name="stream">The text, in UTF-8; left open.</param>
    /// <param name="member">The root member that holds the array, or null if the root is the array. A missing member counts as an empty array.</param>
    /// <param name="maxElementBytes">The longest element.</param>
    /// <param name="onOtherMember">Receives every other member of the root; null to ignore them.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    /// <exception cref="FormatException">Thrown during enumeration if the text is malformed or truncated, or an element is too long.</exception>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        Stream stream,
        string? member,
        int maxElementBytes,
        Action<string, JsonElement>? onOtherMember,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var reader = new JsonArrayReader(member, maxElementBytes, onOtherMember);
        while (reader._place != Place.End)
        {
            if (reader.TryNext(out var element))
            {
                yield return element;
            }
            else if (reader._place != Place.End)
            {
                await reader.FillAsync(stream, cancellationToken);
            }
        }
    }

    /// <returns>False if more bytes are needed, or nothing follows.</returns>
    private bool TryNext(out ReadOnlyMemory<byte> element)
    {
        element = default;
        try
        {
            var reader = new Utf8JsonReader(_buffer.AsSpan(_start, _end - _start), _isComplete, _state);
            while (_place != Place.End)
            {
                // Work on a copy of the reader, so that an incomplete element is read again when more bytes have arrived.
                var next = reader;
                if (!TryStep(ref next, out var range))
                {
                    Keep(reader);
                    return false;
                }

                reader = next;
                if (range is { } found)
                {
                    element = _buffer.AsMemory(_start + found.Start.Value, found.End.Value - found.Start.Value).ToArray();
                    Keep(reader);
                    return true;
                }
            }

            return false;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new FormatException($"it is not JSON, or it is truncated ({e.Message})", e);
        }
    }

    private void Keep(in Utf8JsonReader reader)
    {
        _start += (int)reader.BytesConsumed;
        _state = reader.CurrentState;
    }

    private bool TryStep(ref Utf8JsonReader reader, out Range? element)
    {
        element = null;
        if (!reader.Read())
        {
            // The text is finished if the array and the stream have both ended.
            _place = _isComplete && _place == Place.After ? Place.End : _place;
            return false;
        }

        switch (_place)
        {
            case Place.Before when _member is null:
                _place = reader.TokenType == JsonTokenType.StartArray ? Place.Inside : throw new FormatException("it is not a JSON array");
                return true;
            case Place.Before:
                return TryFindMember(ref reader);
            case Place.Inside when reader.TokenType == JsonTokenType.EndArray:
                _place = Place.After;
                return true;
            case Place.Inside:
                var start = (int)reader.TokenStartIndex;
                if (!reader.TrySkip())
                {
                    return false;
                }

                element = start..(int)reader.BytesConsumed;
                return true;
            default:
                return reader.TokenType != JsonTokenType.PropertyName || TryReadOtherMember(ref reader);
        }
    }

    private bool TryReadOtherMember(ref Utf8JsonReader reader)
    {
        var name = reader.GetString()!;
        if (!reader.Read() || !JsonElement.TryParseValue(ref reader, out var value))
        {
            return false;
        }

        _onOtherMember?.Invoke(name, value.Value);
        return true;
    }

    private bool TryFindMember(ref Utf8JsonReader reader)
    {
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject when reader.CurrentDepth == 0:
                return true;
            case JsonTokenType.EndObject:
                _place = Place.After;
                return true;
            case JsonTokenType.PropertyName when !reader.ValueTextEquals(_member):
                return TryReadOtherMember(ref reader);
            case JsonTokenType.PropertyName:
                if (!reader.Read())
                {
                    return false;
                }

                _place = reader.TokenType == JsonTokenType.StartArray ? Place.Inside : throw new FormatException($"its {_member} is not a JSON array");
                return true;
            default:
                throw new FormatException("it is not a JSON object");
        }
    }

    private async Task FillAsync(Stream stream, CancellationToken cancellationToken)
    {
        if (_isComplete)
        {
            throw new FormatException("the file is truncated");
        }

        if (_end - _start > _maxElementBytes)
        {
            throw new FormatException($"it has more than {_maxElementBytes} bytes");
        }

        var rest = _buffer.AsSpan(_start, _end - _start);
        var buffer = rest.Length > _buffer.Length / 2 ? new byte[2 * _buffer.Length] : _buffer;
        rest.CopyTo(buffer);
        (_buffer, _start, _end) = (buffer, 0, rest.Length);

        // A read of standard input ignores its cancellation token once it has started.
        var read = await stream.ReadAsync(_buffer.AsMemory(_end), cancellationToken).AsTask().WaitAsync(cancellationToken);
        _end += read;
        _isComplete = read == 0;
    }
}
