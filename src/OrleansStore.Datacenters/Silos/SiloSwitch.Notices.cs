using System.Buffers;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Silos;

/// <content>Forwards notices from the other silos to the silo that holds the links.</content>
public sealed partial class SiloSwitch
{
    /// <summary>Called with a notice from another silo. The sender assumed that this silo holds the links, which may be wrong.</summary>
    internal Action<SiloNotice>? Noticed { get; set; }

    /// <summary>Sends a notice to the silo that holds the links.</summary>
    /// <returns>True if the notice arrived. If false, it may still have arrived, but sending it twice is harmless.</returns>
    internal async Task<bool> TryTellHolderAsync(SiloNotice notice)
    {
        if (_held is not null || CurrentReport is not { } present)
        {
            return false;
        }

        // Bypass the outbox, which does not report whether a frame was delivered.
        var batch = new ArrayBufferWriter<byte>();
        batch.Write([SiloFrame.FormatVersion]);
        new SiloFrame(SiloFrameKind.Notice, LinkClass.Control, 0, DatacenterId.None, notice.Encode()).WriteTo(batch);
        try
        {
            await _cluster.DeliverAsync(present.From, batch.WrittenMemory);
            return true;
        }
        catch (IOException)
        {
            // The silo is gone or busy; the caller tries again.
            return false;
        }
    }
}
