using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Problems;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Watches;

/// <summary>Sends the events of one watch, at the pace of its caller.</summary>
/// <param name="exchange">The request; the headers of its answer are set.</param>
/// <param name="json">Writes events.</param>
/// <param name="isLines">Whether each event is a line of JSON, and not a server-sent event.</param>
internal sealed class WatchStream(Exchange exchange, WatchJson json, bool isLines)
{
    // An event that takes no more memory than this is not counted, so that stalled watches never delay small changes.
    private const int FreeBytes = 12 * 1024;

    private static readonly TimeSpan WaitingKeepAliveInterval = TimeSpan.FromMilliseconds(500);

    private readonly PacedOutput _output = new(exchange.Http, exchange.Facade.Answers);
    private string? _token;
    private bool _isQuiet;

    /// <summary>Whether the keep-alive of a stream of lines is a progress event. Frequent heartbeats are empty lines, because tokens can be long.</summary>
    public bool RepeatsToken { get; init; }

    /// <summary>Sends an event.</summary>
    public async ValueTask SendAsync(WatchEvent item, CancellationToken cancellationToken)
    {
        _isQuiet = false;
        var bytes = WatchJson.MemoryOf(item);
        await (bytes <= FreeBytes || (bytes <= 3 * AnswerLease.FreeBytes && exchange.Answer.TryReserveSpare(bytes))
            ? WriteAsync(item)
            : SendLargeAsync(item, Math.Max(bytes, AnswerLease.FreeBytes + 1), cancellationToken));
        exchange.Answer.Release();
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

    // A large event waits for memory from the budget, and holds it until the client has read the event.
    private async ValueTask SendLargeAsync(WatchEvent item, long bytes, CancellationToken cancellationToken)
    {
        await ReserveAsync(bytes, cancellationToken);
        _token = item.Token ?? _token;
        if (!isLines)
        {
            BeginEvent(_output.Writer, item);
        }

        var stream = new JsonStream(exchange);
        await WatchJson.SendAsync(stream, item, withName: isLines);
        await stream.CompleteAsync();
        _output.Writer.Write(isLines ? [] : "\n"u8);
        await _output.FlushAsync();
    }

    private async ValueTask ReserveAsync(long bytes, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reserving = exchange.Answer.ReserveAsync(bytes, end.Token).AsTask();
        try
        {
            while (!reserving.IsCompleted && await Task.WhenAny(reserving, Task.Delay(WaitingKeepAliveInterval, exchange.Facade.Time, end.Token)) != reserving)
            {
                await KeepAliveAsync();
            }
        }
        finally
        {
            // The wait must end before the request does, or its memory would never be released.
            await end.CancelAsync();
            await reserving;
        }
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

        BeginEvent(output, item);
        output.Write(json.Write(item).Span);
        output.Write("\n\n"u8);
        return output.WrittenMemory;
    }

    private void BeginEvent(IBufferWriter<byte> output, WatchEvent item)
    {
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
    }
}
