using Microsoft.Extensions.Logging;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Silo.Engines;

/// <summary>Keeps expected events from looking like a crash in the log of Orleans.</summary>
/// <remarks>
/// A refused start is dropped, because the process reports it once when it ends. Work that was cancelled or disposed is lowered to the debug level. Orleans
/// reports it as an error whenever a call meets a silo or client that is starting or stopping, and the links log the consequences themselves.
/// </remarks>
/// <param name="loggers">The loggers of the process, which the caller owns.</param>
internal sealed class QuietOrleansLoggers(ILoggerFactory loggers) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => categoryName.StartsWith("Orleans.", StringComparison.Ordinal)
        ? new Filter(loggers.CreateLogger(categoryName), reportsStart: categoryName is "Orleans.Runtime.Silo" or "Orleans.Runtime.SiloLifecycleSubject")
        : loggers.CreateLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    public void Dispose()
    {
        // This object owns nothing.
    }

    // A stateless worker that gets a call after its silo has begun to stop finds no activation to forward it to. The caller repeats the call elsewhere.
    private static bool IsInterruption(Exception? cause) => cause is OperationCanceledException or ObjectDisposedException
        || (cause is NullReferenceException && cause.StackTrace?.Contains(".ForwardToReplacementContext(", StringComparison.Ordinal) == true);

    private sealed class Filter(ILogger logger, bool reportsStart) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => logger.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!reportsStart || exception is not (MasterKeyException or StoreException or ArgumentException))
            {
                var isInterrupted = logLevel == LogLevel.Error && IsInterruption(exception?.GetBaseException());
                logger.Log(isInterrupted ? LogLevel.Debug : logLevel, eventId, state, exception, formatter);
            }
        }
    }
}
