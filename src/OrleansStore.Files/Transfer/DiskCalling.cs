using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;

namespace OrleansStore.Files.Transfer;

/// <summary>The calls that transfers make to a disk, wherever it is.</summary>
internal static class DiskCalling
{
    /// <summary>The longest silence of a disk that is asked for a small piece of work.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>As <see cref="IDisk.ReadAsync"/>, for the first copy of a request and at most <see cref="DiskRequest.MaxReadFrames"/> frames.</summary>
    public static async ValueTask<bool> ReadAsync(this DiskRoute route, DiskRequest request, Frame[] frames, CancellationToken cancellationToken)
    {
        if (route.Local is { } disk)
        {
            return await disk.ReadAsync(request.Name, request.Block, request.FirstFrame, frames, cancellationToken);
        }

        using var stream = route.Channel!.Open((request with { FrameCount = frames.Length }).Encode());
        stream.Offer(frames);
        await stream.ReceiveAsync(Timeout, cancellationToken);
        var count = 0;
        for (; stream.TryTakeFrame() is { } frame; count++)
        {
            frame.Dispose();
        }

        return count == frames.Length;
    }

    /// <summary>Deletes a copy if its disk answers.</summary>
    /// <returns>Whether it did.</returns>
    public static async ValueTask<bool> TryDropAsync(this DiskDirectory directory, BlockHome home, BlockCopy copy, CancellationToken cancellationToken)
    {
        try
        {
            switch (directory.Find(copy.Disk))
            {
                case { Local: { } disk }:
                    await disk.DropAsync(home, [copy.Id], cancellationToken);
                    return true;
                case { Channel: { } channel }:
                    using (var stream = channel.Open(new DiskRequest(DiskRequestKind.Drop, home, default, [copy]).Encode()))
                    {
                        return await stream.ReceiveAsync(Timeout, cancellationToken) is null;
                    }

                default:
                    return false;
            }
        }
        catch (StoreException)
        {
            return false;
        }
    }
}
