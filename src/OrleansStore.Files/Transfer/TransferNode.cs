using OrleansStore.Files.Channels;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Transfer;

/// <summary>The transfers of one process: the two ports for its own requests, and the server for those of its neighbors. Safe for concurrent use.</summary>
internal sealed class TransferNode : IAsyncDisposable
{
    public TransferNode(TransferEnvironment environment)
    {
        Context = new TransferContext(environment);
        Blocks = new BlockStore(Context);
        Control = new DiskControl(Context);
    }

    public TransferContext Context { get; }

    public IBlockStore Blocks { get; }

    public DiskControl Control { get; }

    /// <summary>Takes over a connection that a neighbor has opened, or returns false if this process is stopping.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="isSilo">Whether the neighbor is a silo that shares the database of this one.</param>
    public bool TryAccept(IBlockConnection connection, bool isSilo)
    {
        if (Context.Tasks.Stopping.IsCancellationRequested)
        {
            return false;
        }

        var channel = new BlockChannel(connection, "The sender", Context.Time, new DiskServer(Context, Control, isSilo).Serve);
        Context.Tasks.Run("block-channel", () => Context.Neighbors.RunAsync(channel));
        return true;
    }

    /// <summary>Ends all transfers. Afterwards the disks can be closed.</summary>
    public async ValueTask DisposeAsync()
    {
        await Context.Tasks.StopAsync();
        Context.Metrics.Dispose();
        Context.Pool.Dispose();
    }
}
