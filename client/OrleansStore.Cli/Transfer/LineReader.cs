using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace OrleansStore.Cli.Transfer;

/// <summary>Reads a stream line by line, holding no more than the longest line that is allowed.</summary>
internal static class LineReader
{
    /// <summary>Reads lines without their ends; the last one need not have an end.</summary>
    /// <param name="stream">The stream; left open.</param>
    /// <param name="maxLineBytes">The limit. A longer line is cut off somewhere after the limit, so that the caller can reject it.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        Stream stream, int maxLineBytes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var reader = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 64 * 1024, leaveOpen: true));
        var isDiscarding = false;
        while (true)
        {
            // A read of standard input ignores its cancellation token once it has started.
            var part = await reader.ReadAsync(cancellationToken).AsTask().WaitAsync(cancellationToken);
            var rest = part.Buffer;
            while (rest.PositionOf((byte)'\n') is { } end)
            {
                if (!isDiscarding)
                {
                    yield return rest.Slice(0, end).ToArray();
                }

                isDiscarding = false;
                rest = rest.Slice(rest.GetPosition(1, end));
            }

            if (!isDiscarding && rest.Length > maxLineBytes)
            {
                yield return rest.ToArray();
                isDiscarding = true;
            }

            rest = isDiscarding ? rest.Slice(rest.End) : rest;
            if (part.IsCompleted)
            {
                if (!rest.IsEmpty)
                {
                    yield return rest.ToArray();
                }

                await reader.CompleteAsync();
                yield break;
            }

            reader.AdvanceTo(rest.Start, rest.End);
        }
    }
}
