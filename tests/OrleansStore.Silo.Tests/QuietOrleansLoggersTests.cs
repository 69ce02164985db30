using Microsoft.Extensions.Logging;
using OrleansStore.Silo.Engines;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class QuietOrleansLoggersTests
{
    [Theory]
    [InlineData("Orleans.ServiceLifecycle", typeof(ObjectDisposedException), LogLevel.Debug)]
    [InlineData("Orleans.Messaging", typeof(TaskCanceledException), LogLevel.Debug)]
    [InlineData("Orleans.Messaging", typeof(ArgumentException), LogLevel.Error)]
    [InlineData("OrleansStore.dc1", typeof(ObjectDisposedException), LogLevel.Error)]
    public void OnlyInterruptedWorkOfOrleans_IsNoError(string category, Type failure, LogLevel expected)
    {
        using var log = new LevelLog();
        using var loggers = new QuietOrleansLoggers(log);

        loggers.CreateLogger(category).Log(LogLevel.Error, 1, "failed", (Exception)Activator.CreateInstance(failure, "reason")!, static (text, _) => text);

        Assert.Equal([expected], log);
    }

    private sealed class LevelLog : List<LogLevel>, ILoggerFactory, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(logLevel);

        public void Dispose() => Clear();
    }
}
