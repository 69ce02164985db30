using Microsoft.Extensions.Logging;

namespace OrleansStore.Files.Tests.Harness;

/// <summary>Keeps the lines that a datacenter logs. Not safe for concurrent use.</summary>
internal sealed class ListLogger : ILogger
{
    public List<(LogLevel Level, string Text)> Lines { get; } = [];

    public IEnumerable<string> Errors => Lines.Where(static line => line.Level >= LogLevel.Error).Select(static line => line.Text);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Lines.Add((logLevel, $"{formatter(state, exception)} {exception}".TrimEnd()));
}
