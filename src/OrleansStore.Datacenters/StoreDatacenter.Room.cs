using Microsoft.Extensions.Logging;
using OrleansStore.Storage;

namespace OrleansStore.Datacenters;

/// <content>Frees disk space by deleting data that the datacenter no longer needs.</content>
public sealed partial class StoreDatacenter
{
    private Task _makingRoom = Task.CompletedTask;

    /// <summary>Called once a second.</summary>
    private void MakeRoomIfShort(IReplicaStorage storage)
    {
        if (storage.Space != DiskSpaceState.Ample && _makingRoom.IsCompleted)
        {
            _makingRoom = Task.Factory.StartNew(MakeRoomAsync, CancellationToken.None, TaskCreationOptions.DenyChildAttach, _background).Unwrap();
        }
    }

    private async Task MakeRoomAsync()
    {
        try
        {
            await _home.MakeRoomAsync();
        }
        catch (Exception reason) when (reason is IOException or UnauthorizedAccessException)
        {
            // This is not fatal, and the next check tries again.
            LogNoRoomMade(Name, reason.Message);
        }
    }

    [LoggerMessage(8, LogLevel.Warning, "{Datacenter} cannot delete outdated data although its disk is nearly full: {Reason}")]
    private partial void LogNoRoomMade(string datacenter, string reason);
}
