using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansStore.Grains.Abstractions;

namespace OrleansStore.Grains.Tests.Access;

/// <summary>Collects all log messages while it is recording, and all that a call filter can log: the arguments and the request context.</summary>
internal sealed class LeakDetector : ILoggerProvider, ILogger, IIncomingGrainCallFilter
{
    private volatile bool _isRecording;

    public bool IsRecording { get => _isRecording; set => _isRecording = value; }

    public ConcurrentQueue<string> Texts { get; } = new();

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (IsRecording)
        {
            var arguments = Enumerable.Range(0, context.Request.GetArgumentCount()).Select(context.Request.GetArgument).ToList();
            Texts.Enqueue($"filter: {context.InterfaceName}({string.Join(", ", arguments)}) {string.Join(", ", RequestContext.Entries)}");
            Texts.Enqueue(JsonSerializer.Serialize(arguments.OfType<SecretToken>()));
        }

        return context.Invoke();
    }

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => IsRecording;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsRecording)
        {
            Texts.Enqueue($"log: {formatter(state, exception)} {exception}");
        }
    }

    public void Dispose()
    {
    }
}
