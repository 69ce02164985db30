using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Problems;

namespace OrleansStore.Http.Watches;

/// <summary>Sends the events of one watch, at the pace of its caller.</summary>
/// <param name="exchange">The request; the headers of its answer are set.</param>
/// <param name="json">Writes events.</param>
/// <param name="isLines">Whether each event is a line of JSON, and not a server-sent event.</param>
internal sealed class WatchStream(Exchange exchange, WatchJson json, bool isLines)
{
    private const int RetriesPerKeepAlive = 10;

    private static readonly TimeSpan MemoryRetryDelay = TimeSpan.FromMilliseconds(50);

    private readonly PacedOutput _output = new(exchange.Http, exchange.Facade.Answers);
    private string? _token;
    private bool _isQuiet;

    /// <summary>Whether the keep-alive of a stream of lines is a progress event. Frequent heartbeats are empty lines, because tokens can be long.</summary>
    public bool RepeatsToken { get; init; }

    /// <summary>Sends an event.</summary>
    public async ValueTask SendAsync(WatchEvent item, CancellationToken cancellationToken)
    {
        _isQuiet = false;
        var bytes = item.Changes?.CountBytes() ?? 0;
        if (bytes <= PacedOutput.PieceBytes)
        {
            await WriteAsync(item);
            return;
        }

        // A large event waits for memory from the budget, and holds it until the client has read the event.
        var answers = exchange.Facade.Answers;
        var reserved = Math.Min(3 * bytes, exchange.Facade.Options.MaxBufferedAnswerBytes / 2);
        for (var tries = 1; answers.Take(reserved, reserved) == 0; tries++)
        {
            if (tries % RetriesPerKeepAlive == 0)
            {
                await KeepAliveAsync();
            }

            await Task.Delay(MemoryRetryDelay, exchange.Facade.Time, cancellationToken);
        }

        try
        {
            await WriteAsync(item);
        }
        finally
        {
            answers.Return(reserved);
        }
    }

    /// <summary>Sends the last event of a watch that no datacenter can resume.</summary>
    public ValueTask FailAsync(Problem problem)
    {
        var members = $"\"code\":\"{problem.Type.Code}\",\"detail\":\"{JsonEncodedText.Encode(problem.Detail)}\"";
        var text = isLines ? $"{{\"event\":\"failed\",{members}}}\n" : $"event: failed\ndata: {{{members}}}\n\n";
        return _output.WriteAsync(Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Sends a keep-alive if nothing was sent since the last call.</summary>
    public async ValueTask KeepAliveAsync()
    {
        if (_isQuiet)
        {
            WriteKeepAlive(_output.Writer);
            await _output.FlushAsync();
        }

        _isQuiet = !_isQuiet || RepeatsToken;
    }

    private ValueTask WriteAsync(WatchEvent change)
    {
        // A keep-alive may repeat the token only after its event was sent.
        _token = change.Token ?? _token;
        return _output.WriteAsync(Write(change));
    }

    // This allocates nothing, so that a process with thousands of idle watches counts as idle and returns its memory.
    private void WriteKeepAlive(PipeWriter output)
    {
        if (isLines && RepeatsToken && _token is not null)
        {
            output.Write("{\"event\":\"progress\",\"token\":\""u8);
            Encoding.ASCII.GetBytes(_token, output);
            output.Write("\"}\n"u8);
        }
        else
        {
            // An empty line or a comment also serves during the initial listing, which has no token yet.
            output.Write(isLines ? "\n"u8 : ":\n\n"u8);
        }
    }

    private ReadOnlyMemory<byte> Write(WatchEvent item)
    {
        var output = new ArrayBufferWriter<byte>(1024);
        if (isLines)
        {
            json.WriteLine(output, item);
            output.Write("\n"u8);
            return output.WrittenMemory;
        }

        if (item.Token is { } token)
        {
            output.Write("id: "u8);
            Encoding.ASCII.GetBytes(token, output);
            output.Write("\n"u8);
        }

        if (item.Kind == WatchEventKind.Unavailable)
        {
            Encoding.ASCII.GetBytes(EventStreamRetry.RetryLine(exchange.Facade.Options.RetryDelay), output);
        }

        output.Write("event: "u8);
        Encoding.ASCII.GetBytes(WatchJson.NameOf(item.Kind), output);
        output.Write("\ndata: "u8);
        output.Write(json.Write(item).Span);
        output.Write("\n\n"u8);
        return output.WrittenMemory;
    }
}
