namespace OrleansStore.Files.Tests.Requests;

/// <summary>A body that arrives in small pieces, and runs an action when it has been read up to a position.</summary>
internal sealed class ScriptedBody(byte[] bytes, int position, Func<Task> action) : MemoryStream(bytes)
{
    private Func<Task>? _action = action;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (Position >= position && _action is { } due)
        {
            _action = null;
            await due();
        }

        return Read(buffer.Span[..Math.Min(buffer.Length, 5000)]);
    }
}
