using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace OrleansStore.Grains.Tests.Harness;

/// <summary>Keeps what the store tells its operators.</summary>
internal sealed class MessageLog : ILoggerProvider, ILogger
{
    private readonly ConcurrentQueue<string> _messages = new();

    public MessageLog() =>
        Loggers = LoggerFactory.Create(logging => logging.AddProvider(this).SetMinimumLevel(LogLevel.None).AddFilter("OrleansStore", LogLevel.Information));

    public ILoggerFactory Loggers { get; }

    /// <summary>How many messages have this text in them.</summary>
    public int Count(string text) => _messages.Count(message => message.Contains(text, StringComparison.Ordinal));

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _messages.Enqueue(formatter(state, exception));

    public void Dispose()
    {
    }
}
