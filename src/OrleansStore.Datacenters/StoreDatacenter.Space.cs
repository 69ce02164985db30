using Microsoft.Extensions.Logging;
using OrleansStore.Storage;

namespace OrleansStore.Datacenters;

/// <content>Frees disk space by deleting data that the datacenter no longer needs.</content>
public sealed partial class StoreDatacenter
{
    private Task _freeingSpace = Task.CompletedTask;

    /// <summary>Called once a second.</summary>
    private void FreeSpaceIfLow(IReplicaStorage storage)
    {
        if (storage.Space != DiskSpaceState.Ample && _freeingSpace.IsCompleted)
        {
            _freeingSpace = Task.Factory.StartNew(FreeSpaceAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _background).Unwrap();
        }
    }

    private async Task FreeSpaceAsync()
    {
        try
        {
            await _home.FreeSpaceAsync();
        }
        catch (Exception reason) when (reason is IOException or UnauthorizedAccessException)
        {
            // This is not fatal, and the next check tries again.
            LogFreeSpaceFailed(Name, reason.Message);
        }
    }

    [LoggerMessage(8, LogLevel.Warning, "{Datacenter} cannot delete outdated data although its disk is nearly full: {Reason}")]
    private partial void LogFreeSpaceFailed(string datacenter, string reason);
}
