using Microsoft.Extensions.Logging;

namespace OrleansStore.Grains.Hosting;

/// <summary>The file that lets a silo found a store once. An empty folder alone cannot tell a first start from the loss of a disk.</summary>
/// <param name="path">The path of the file; null if the silo needs no permit.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class NewStorePermit(string? path, ILogger<NewStorePermit> logger)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private bool IsGranted => path is null || File.Exists(path);

    /// <summary>Waits until the silo may found a store, or a sibling has called.</summary>
    public async Task WaitAsync(string datacenter, Task sibling, CancellationToken cancellationToken)
    {
        if (!IsGranted)
        {
            LogWaiting(datacenter, path!);
        }

        while (!IsGranted && !sibling.IsCompleted)
        {
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    /// <summary>Deletes the file, because the silo holds a store.</summary>
    public void Use()
    {
        try
        {
            if (File.Exists(path))
            {
                File.Delete(path);
            }
        }
        catch (Exception reason) when (reason is IOException or UnauthorizedAccessException)
        {
            LogKept(path!, reason.Message);
        }
    }

    [LoggerMessage(7020, LogLevel.Warning,
        "The folder of {Datacenter} holds no store, so it waits for a sibling. Check that its volume is mounted. To found a new store, create the file {Path}")]
    private partial void LogWaiting(string datacenter, string path);

    [LoggerMessage(7021, LogLevel.Warning,
        "Delete {Path} unless the service manager does, or this silo founds a second store if it loses its folder. {Reason}")]
    private partial void LogKept(string path, string reason);
}
