using Microsoft.Extensions.Logging;
using OrleansStore.Orleans.Records;
using OrleansStore.Orleans.Streams.Log;

namespace OrleansStore.Orleans.Streams;

/// <summary>Checks the queue count of a provider when its silo starts, and signals when the silo begins to stop.</summary>
internal sealed partial class StreamLifecycle(string name, QueueSet queues, ILogger<StreamLifecycle> logger)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Cancelled before the silo deactivates its grains.</summary>
    public CancellationToken Stopping { get; private set; }

    /// <summary>Logs an error for each member that this version of Orleans lacks. The silo goes on, because events are still delivered.</summary>
    public static void CheckOrleans(IEnumerable<OrleansInternals.Requirement> requirements, ILogger logger)
    {
        foreach (var missing in requirements.Where(static each => !each.IsMet))
        {
            LogUnfit(logger, OrleansInternals.Version, missing.Type, missing.Method, missing.Loss);
        }
    }

    public void Participate(ISiloLifecycle lifecycle)
    {
        CheckOrleans(OrleansInternals.All, logger);
        Stopping = _stopping.Token;
        var observer = $"{nameof(StreamLifecycle)}-{name}";
        lifecycle.Subscribe(observer, ServiceLifecycleStage.RuntimeInitialize, token => queues.Store.IsInThisCluster ? Task.CompletedTask : CheckAsync(token));
        lifecycle.Subscribe(
            observer, ServiceLifecycleStage.Last, token => queues.Store.IsInThisCluster ? CheckAsync(token) : Task.CompletedTask, _ => _stopping.CancelAsync());
    }

    public void Dispose() => _stopping.Dispose();

    [LoggerMessage(21, LogLevel.Warning, "Stream provider '{Name}' could not compare its QueueCount with the store. Its receivers and senders do so later.")]
    private static partial void LogNotChecked(ILogger logger, Exception error, string name);

    [LoggerMessage(22, LogLevel.Error, "Orleans {Version} lacks {Type}.{Method}, which streams need. {Loss}. Upgrade OrleansStore, or use a tested Orleans.")]
    private static partial void LogUnfit(ILogger logger, string? version, string type, string method, string loss);

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            await queues.CheckStoredCountAsync(cancellationToken);
        }
        catch (OrleansException error) when (ProviderFailure.CodeOf(error) == ErrorCode.BadRequest)
        {
            throw new OrleansConfigurationException(error.Message, error);
        }
        catch (OrleansException error)
        {
            LogNotChecked(logger, error, name);
        }
    }
}
