using System.Buffers;
using OrleansStore.Contract.Multiplexing;
using OrleansStore.Http.Budgets;

namespace OrleansStore.Http.Multiplexing;

/// <summary>Sends the responses of one multiplexed connection, within the memory budget for responses. Safe for concurrent use.</summary>
internal sealed class ResponseOutput(FrameWriter writer, AnswerBudget budget) : IDisposable
{
    /// <summary>The bytes that may wait without being counted in the budget, as in the output buffer of a plain connection.</summary>
    public const int FreeBytes = 64 * 1024;

    // A response of this size takes less memory than the state of its request.
    private const int SmallBodyBytes = 1024;

    // Long responses take turns, so that a short one waits for at most one piece.
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Sends a piece of a long body, and waits until the connection has accepted it.</summary>
    public async Task SendPartAsync(uint id, ReadOnlyMemory<byte> piece, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            writer.Append(FrameKind.Part, id, body: piece.Span);
            writer.Flush(isAlone: true);
            await writer.WhenWritten();
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Sends the last frame of a response. If the client reads slowly, the task completes when the connection has accepted it.</summary>
    /// <param name="id">The id of the request.</param>
    /// <param name="response">The response, after its last flush.</param>
    /// <param name="isRead">Whether the request changed nothing, so that it can be declined if there is no memory for the response.</param>
    /// <param name="isAlone">Whether no other response is likely to follow soon.</param>
    public async Task SendAsync(uint id, FrameResponse response, bool isRead, bool isAlone)
    {
        var bytes = response.Unsent.Length > SmallBodyBytes && writer.Backlog > FreeBytes ? response.Unsent.Length : 0;
        if (bytes > 0 && budget.Take(bytes, bytes) == 0)
        {
            if (isRead)
            {
                Send(FrameKind.Declined, id);
                return;
            }

            // The result of a write cannot be withheld.
            budget.Return(-bytes);
        }

        try
        {
            Append(id, response);
            writer.Flush(isAlone);
            await (bytes > 0 ? writer.WhenWritten() : Task.CompletedTask);
        }
        finally
        {
            budget.Return(bytes);
        }
    }

    /// <summary>Sends a frame without a payload.</summary>
    public void Send(FrameKind kind, uint id)
    {
        writer.Append(kind, id);
        writer.Flush(isAlone: false);
    }

    public void Dispose() => _turn.Dispose();

    private void Append(uint id, FrameResponse response)
    {
        var head = ArrayPool<byte>.Shared.Rent(MessageHead.MaxBytes);
        writer.Append(FrameKind.Response, id, head.AsSpan(0, response.WriteHead(head.AsSpan(0, MessageHead.MaxBytes))), response.Unsent);
        ArrayPool<byte>.Shared.Return(head);
    }
}
