using Microsoft.Extensions.Logging;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Silo.Engines;

/// <summary>
/// Drops Orleans' reports of a start that the store or a seed has refused. The process reports that once when it ends, whereas Orleans would log three stack
/// traces for each silo, which look like a crash.
/// </summary>
/// <param name="loggers">The loggers of the process, which the caller owns.</param>
internal sealed class QuietStartLoggers(ILoggerFactory loggers) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => categoryName is "Orleans.Runtime.Silo" or "Orleans.Runtime.SiloLifecycleSubject"
        ? new Filter(loggers.CreateLogger(categoryName))
        : loggers.CreateLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    public void Dispose()
    {
        // This object owns nothing.
    }

    private sealed class Filter(ILogger logger) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => logger.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (exception is not (MasterKeyException or StoreException or ArgumentException))
            {
                logger.Log(logLevel, eventId, state, exception, formatter);
            }
        }
    }
}
