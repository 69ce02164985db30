using Microsoft.Extensions.Logging;
using OrleansStore.Files.Contents;
using OrleansStore.Http.Budgets;
using OrleansStore.Http.Replies;

namespace OrleansStore.Http.Files;

/// <summary>Sends bytes of a file at the pace of the caller. A response that cannot be completed is cut off, so that it never looks whole.</summary>
internal static partial class FileSender
{
    // Each flush is a hand-over between threads, so a long download sends this much at a time while the budget has room.
    private const int WideWindowBytes = 256 * 1024;

    /// <summary>Sends the response, whose headers are set. A failure before the first bytes is thrown, and becomes an error response.</summary>
    public static async Task SendAsync(Exchange exchange, int status, OpenedFile file, long offset, long length)
    {
        // The store limits transfers by their memory, so a download holds no admission slot.
        exchange.Leave();
        var aborted = exchange.Http.RequestAborted;
        await using var pieces = file.ReadAsync(offset, exchange.IsHead ? 0 : length, aborted).GetAsyncEnumerator(aborted);
        var hasBytes = await pieces.MoveNextAsync();
        Reply.Start(exchange, status);
        if (!hasBytes)
        {
            return;
        }

        try
        {
            await CopyAsync(exchange, pieces, length);
        }
        catch (StoreException failure)
        {
            LogCutOff(exchange.Facade.Log, failure.Code, exchange.Http.TraceIdentifier, failure.Message);
            exchange.Http.Abort();
        }
    }

    /// <summary>Starts the response, and sends the current piece and all that follow it.</summary>
    public static async Task CopyAsync(Exchange exchange, IAsyncEnumerator<ReadOnlyMemory<byte>> pieces, long length)
    {
        // A reader must take a wide window in each timeout. The second timeout covers the buffers between the server and the reader.
        var output = new PacedOutput(exchange.Http, exchange.Facade.Answers)
        {
            StallTimeout = 2 * exchange.Facade.Options.StalledAnswerTimeout,
            YieldsMemory = false,
        };
        var windowBytes = length > WideWindowBytes && exchange.Answer.TryReserveSpare(WideWindowBytes) ? WideWindowBytes : PacedOutput.PieceBytes;
        var unsent = 0;
        await exchange.Response.StartAsync(exchange.Http.RequestAborted);
        do
        {
            for (var rest = pieces.Current; !rest.IsEmpty;)
            {
                var count = Math.Min(rest.Length, windowBytes - unsent);
                var space = output.Writer.GetMemory(count);
                count = Math.Min(count, space.Length);
                rest[..count].CopyTo(space);
                output.Writer.Advance(count);
                (rest, unsent) = (rest[count..], unsent + count);
                if (unsent == windowBytes)
                {
                    await output.FlushAsync();
                    unsent = 0;
                }
            }
        }
        while (await pieces.MoveNextAsync());

        await output.FlushAsync();
    }

    [LoggerMessage(EventId = 5020, Level = LogLevel.Warning, Message = "A download was cut off with {Code}. Trace {TraceId}. {Reason}")]
    private static partial void LogCutOff(ILogger logger, ErrorCode code, string traceId, string reason);
}
