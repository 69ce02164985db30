using Microsoft.Extensions.Logging;

namespace OrleansStore.Embedded.Testing;

internal sealed class RecordingLogger : ILogger
{
    private const int InvalidSiloMessage = 6201;

    private readonly Lock _gate = new();
    private readonly List<(LogLevel Level, int Id, string Text)> _lines = [];

    public (LogLevel Level, int Id, string Text)[] Lines
    {
        get
        {
            lock (_gate)
            {
                return [.. _lines];
            }
        }
    }

    /// <summary>The first exception that a worker did not expect. Failures of disks, peers and requests are expected.</summary>
    public Exception? WorkerDefect { get; private set; }

    /// <summary>Why the first message of another silo was dropped as invalid.</summary>
    public Exception? InvalidPayload { get; private set; }

    public IEnumerable<string> Errors => Lines.Where(static line => line.Level >= LogLevel.Error).Select(static line => line.Text);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        lock (_gate)
        {
            WorkerDefect ??= state is IReadOnlyList<KeyValuePair<string, object?>> values && values.Any(static each => each.Key == "Worker") ? exception : null;
            InvalidPayload ??= eventId.Name is "LogBadPayload" || eventId.Id == InvalidSiloMessage ? exception : null;
            _lines.Add((logLevel, eventId.Id, exception is null ? formatter(state, null) : $"{formatter(state, exception)} {exception}"));
        }
    }
}
