using System.Collections.Immutable;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Channels;
using OrleansStore.Files.Copies;
using OrleansStore.Files.Disks;

namespace OrleansStore.Files.Transfer;

/// <summary>Carries out orders on the disks of this process, and passes the others on towards their disks.</summary>
internal sealed class DiskControl(TransferContext context) : IDiskControl
{
    private const int MaxStatusBytes = 1 << 20;

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(2);

    // A fetch may wait for others and for the copy rate.
    private static readonly TimeSpan FetchTimeout = TimeSpan.FromMinutes(5);

    private readonly CopyFetcher _fetcher = new(context);

    /// <summary>Raised when a scrub of a disk of this process is requested.</summary>
    public event Action<DiskId>? ScrubRequested;

    public Func<byte[]>? SiloAnswer { get; set; }

    /// <summary>Produces the report of this process for <see cref="CollectSiloReportsAsync"/>. It must not block.</summary>
    public Func<byte[]>? SiloReport { get; set; }

    public ImmutableArray<DiskReport> Reports
    {
        get
        {
            context.Neighbors.Activate();
            return context.Directory.Reports;
        }
    }

    public ImmutableArray<DiskReport> LocalReports => context.Directory.RefreshLocal();

    public ValueTask ConnectAsync(CancellationToken cancellationToken) => context.Neighbors.WaitAsync(static () => true, wantsAll: true, cancellationToken);

    public async ValueTask FetchAsync(BlockHome home, BlockRecord block, DiskId target, CopyId copy, bool asIs, CancellationToken cancellationToken)
    {
        var kind = asIs ? DiskRequestKind.FetchAsIs : DiskRequestKind.Fetch;
        await ExecuteAsync(new DiskRequest(kind, home, BlockShape.Of(block), [new BlockCopy(default, target, copy), .. block.Copies]), cancellationToken);
    }

    public async ValueTask<bool> VerifyAsync(BlockHome home, BlockRecord block, BlockCopy copy, CancellationToken cancellationToken) =>
        await ExecuteAsync(new DiskRequest(DiskRequestKind.Verify, home, BlockShape.Of(block), [copy]), cancellationToken) is [1];

    public async ValueTask DropAsync(BlockHome home, DiskId disk, ImmutableArray<CopyId> copies, CancellationToken cancellationToken)
    {
        foreach (var chunk in copies.Select(id => new BlockCopy(default, disk, id)).Chunk(DiskRequest.MaxCopies))
        {
            await ExecuteAsync(new DiskRequest(DiskRequestKind.Drop, home, default, [.. chunk]), cancellationToken);
        }
    }

    public async ValueTask ScrubAsync(DiskId disk, CancellationToken cancellationToken) =>
        await ExecuteAsync(new DiskRequest(DiskRequestKind.Scrub) { Copies = [new BlockCopy(default, disk, default)] }, cancellationToken);

    public void SetDraining(DiskId disk, bool isDraining)
    {
        if (context.Directory.LocalDisks.FirstOrDefault(each => each.Id == disk) is { } local)
        {
            local.State.IsDraining = isDraining;
            context.Directory.RefreshLocal();
        }
    }

    public ValueTask<ImmutableArray<ReadOnlyMemory<byte>>> AskSilosAsync(CancellationToken cancellationToken) =>
        AskAllAsync(DiskRequestKind.Status, cancellationToken);

    public ValueTask<ImmutableArray<ReadOnlyMemory<byte>>> CollectSiloReportsAsync(CancellationToken cancellationToken) =>
        AskAllAsync(DiskRequestKind.SiloReports, cancellationToken);

    /// <summary>Passes on the answer of this process, and those of the silos behind some neighbors. Silent ones are left out.</summary>
    public async ValueTask AskAsync(
        DiskRequestKind kind, List<BlockChannel> channels, TimeSpan timeout, Action<byte[]> collect, CancellationToken cancellationToken)
    {
        var streams = channels.ConvertAll(channel => channel.Open(new DiskRequest(kind).Encode()));
        try
        {
            if ((kind == DiskRequestKind.Status ? SiloAnswer : SiloReport)?.Invoke() is { Length: <= MaxStatusBytes } own)
            {
                collect(own);
            }

            foreach (var stream in streams)
            {
                await CollectAsync(stream, timeout, collect, cancellationToken);
            }
        }
        finally
        {
            streams.ForEach(static stream => stream.Dispose());
        }
    }

    /// <summary>Carries out an order, and returns its result if it has one.</summary>
    public async ValueTask<byte[]?> ExecuteAsync(DiskRequest request, CancellationToken cancellationToken)
    {
        var route = await FindAsync(request.Disk, cancellationToken);
        if (route.Local is { } disk)
        {
            return await ExecuteAsync(disk, request, cancellationToken);
        }

        using var stream = route.Channel!.Open(request.Encode());
        var timeout = request.Kind is DiskRequestKind.Fetch or DiskRequestKind.FetchAsIs ? FetchTimeout : DiskCalling.Timeout;
        return await stream.ReceiveAsync(timeout, cancellationToken);
    }

    /// <exception cref="StoreException">The disk cannot be reached.</exception>
    public async ValueTask<DiskRoute> FindAsync(DiskId disk, CancellationToken cancellationToken)
    {
        await context.Neighbors.WaitAsync(() => context.Directory.Find(disk) is not null, wantsAll: false, cancellationToken);
        return context.Directory.Find(disk)
            ?? throw new StoreException(ErrorCode.Unavailable, $"{context.Environment.Local.Name} cannot reach disk {disk}.", isTransient: true);
    }

    private static async ValueTask CollectAsync(BlockStream stream, TimeSpan timeout, Action<byte[]> collect, CancellationToken cancellationToken)
    {
        try
        {
            while (await stream.ReceiveAsync(timeout, cancellationToken) is { } answer)
            {
                collect(answer);
            }
        }
        catch (StoreException)
        {
            // The caller notices which silos are missing from the answers.
        }
    }

    private async ValueTask<ImmutableArray<ReadOnlyMemory<byte>>> AskAllAsync(DiskRequestKind kind, CancellationToken cancellationToken)
    {
        await ConnectAsync(cancellationToken);
        List<BlockChannel> channels = [.. context.Neighbors.ListChannels(toSilos: true), .. context.Neighbors.ListChannels(toSilos: false)];
        List<ReadOnlyMemory<byte>> answers = [];
        await AskAsync(kind, channels, StatusTimeout, answer => answers.Add(answer), cancellationToken);
        return [.. answers];
    }

    private async ValueTask<byte[]?> ExecuteAsync(IDisk disk, DiskRequest request, CancellationToken cancellationToken)
    {
        switch (request.Kind)
        {
            case DiskRequestKind.Verify:
                return [await disk.VerifyAsync(request.Name, request.Block, cancellationToken) == CopyCondition.Intact ? (byte)1 : (byte)0];
            case DiskRequestKind.Drop:
                await disk.DropAsync(request.Home, request.Copies.Select(static copy => copy.Id), cancellationToken);
                return null;
            case DiskRequestKind.Scrub:
                ScrubRequested?.Invoke(disk.Id);
                return null;
            default:
                await _fetcher.FetchAsync(disk, request, cancellationToken);
                return null;
        }
    }
}
