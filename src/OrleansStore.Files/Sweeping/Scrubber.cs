using Microsoft.Extensions.Logging;
using OrleansStore.Files.Blocks;
using OrleansStore.Files.Disks;
using OrleansStore.Placement.Hashing;
using OrleansStore.Service.Work;

namespace OrleansStore.Files.Sweeping;

/// <summary>Verifies every copy that the records name on a disk, at a limited rate, and marks those that are damaged or missing.</summary>
/// <remarks>It walks the records and not the disk, because only the record knows which block a file must hold. So it also finds swapped files.</remarks>
/// <param name="context">The disk and its dependencies.</param>
/// <param name="isReady">Returns whether the first sweep has ended. Before that the store may not answer yet.</param>
internal sealed partial class Scrubber(UpkeepContext context, Func<bool> isReady)
{
    private static readonly KeyRange AllBlocks = UpkeepContext.RangeOfShards(0, CopyName.ShardCount);

    private readonly RateLimiter _rate = RateLimiter.ForPacing(context.Options.ScrubBytesPerSecond);
    private volatile Worker? _worker;
    private volatile ScrubPosition? _position;
    private volatile bool _isRequested;

    // Whether this silo does the work of the running scrub. On a shared disk another silo may.
    private bool _isOwner;
    private long _savedTimestamp;

    public WallTime? EndedAt => _position?.EndedAt;

    /// <summary>The progress of the running scrub, with equal weight for all keyspaces; null if none is running or requested.</summary>
    public byte? Percent
    {
        get
        {
            if (_position is not { IsRunning: true } position || _isRequested)
            {
                return _isRequested ? 0 : null;
            }

            var keyspaces = context.Catalog.Keyspaces;
            var done = keyspaces.Count(keyspace => keyspace.Value < position.Keyspace.Value) + (FileHash.BitsIn(position.NextKey.Span) / 65536.0);
            return (byte)Math.Min(99, 100 * done / keyspaces.Count);
        }
    }

    /// <summary>Starts a scrub from the beginning, also if one is running.</summary>
    public void Request()
    {
        _isRequested = true;
        _worker?.Wake();
    }

    public void Start(WorkGroup work)
    {
        var options = context.Options;
        var idle = options.CheckInterval < options.ScrubInterval ? options.CheckInterval : options.ScrubInterval;
        _worker = work.Start($"block-scrub/{context.Disk.Id}", new Pacing(idle, options.RetryDelayAfter), async stopping =>
        {
            // An empty disk is left untouched, so a store without files pays nothing.
            if (_isRequested || (isReady() && (_isOwner || !context.Disk.State.IsEmpty)))
            {
                await ScrubIfDueAsync(stopping);
            }

            return idle;
        });
    }

    private async ValueTask ScrubIfDueAsync(CancellationToken cancellationToken)
    {
        var position = _position is { } known && (_isOwner || !context.Disk.IsShared || !(known.IsRunning || IsDue(known)))
            ? known
            : _position = await LoadAsync(cancellationToken);
        if (_isRequested || (!position.IsRunning && IsDue(position)))
        {
            _position = position with { StartedAt = context.Now, Keyspace = KeyspaceId.Default, NextKey = AllBlocks.Start };
            (_isRequested, _isOwner) = (false, true);
            await SaveAsync(cancellationToken);
        }
        else if (position.IsRunning)
        {
            // The silo that scrubs a shared disk shows by its saves that it is alive. If two take over at once, they only repeat each other's work.
            _isOwner |= !context.Disk.IsShared || (context.Now - position.SavedAt).Duration() >= 3 * context.Options.ScrubSaveInterval;
        }

        if (_isOwner && await TryFinishAsync(cancellationToken))
        {
            (_position, _isOwner) = (_position! with { EndedAt = context.Now, NextKey = default }, false);
            context.Metrics.CountScrub();
            await SaveAsync(cancellationToken);
        }
    }

    // The absolute difference keeps a clock that was once far ahead from putting off the scrub.
    private bool IsDue(ScrubPosition position) => (context.Now - position.StartedAt).Duration() >= context.Options.ScrubInterval;

    private async ValueTask<ScrubPosition> LoadAsync(CancellationToken cancellationToken)
    {
        var bytes = await context.Disk.ReadScrubPositionAsync(cancellationToken);
        if (ScrubPosition.TryDecode(bytes) is { } saved)
        {
            return saved;
        }

        // The first interval counts from the first copy, and is saved so that restarts do not extend it. A damaged position makes a scrub due at once.
        _position = new ScrubPosition(bytes.Length == 0 ? context.Now : WallTime.Zero, context.Now, null, KeyspaceId.Default, default);
        await SaveAsync(cancellationToken);
        return _position;
    }

    /// <returns>False if a request for a new scrub ended this one.</returns>
    private async ValueTask<bool> TryFinishAsync(CancellationToken cancellationToken)
    {
        var start = _position!;
        foreach (var keyspace in context.Catalog.Keyspaces.Where(keyspace => keyspace.Value >= start.Keyspace.Value))
        {
            var range = new KeyRange(AllBlocks.Namespace, keyspace == start.Keyspace ? start.NextKey : AllBlocks.Start, AllBlocks.End);
            await foreach (var (key, block) in context.Catalog.ListAsync(keyspace, range, cancellationToken))
            {
                if (_isRequested)
                {
                    return false;
                }

                _position = _position! with { Keyspace = keyspace, NextKey = key.Bytes };
                if (context.Time.GetElapsedTime(_savedTimestamp) >= context.Options.ScrubSaveInterval)
                {
                    await SaveAsync(cancellationToken);
                }

                foreach (var copy in block.Copies.Where(copy => copy.Disk == context.Disk.Id && !copy.IsDamaged))
                {
                    await CheckAsync(key, UpkeepContext.NameOf(keyspace, key, copy), BlockShape.Of(block), cancellationToken);
                }
            }
        }

        return true;
    }

    private async ValueTask CheckAsync(StoreKey key, CopyName copy, BlockShape block, CancellationToken cancellationToken)
    {
        var begun = context.Time.GetTimestamp();
        await context.CheckAsync(key, copy, block, cancellationToken);
        context.Metrics.CountScrubbed(block.Length);

        // A small copy costs a seek all the same, so it counts as one frame.
        await _rate.PauseAsync(Math.Max(block.Length, FrameFormat.PlainBytes), begun, context.Time, cancellationToken);
    }

    private async ValueTask SaveAsync(CancellationToken cancellationToken)
    {
        _savedTimestamp = context.Time.GetTimestamp();
        _position = _position! with { SavedAt = context.Now };
        try
        {
            await context.Disk.WriteScrubPositionAsync(_position.Encode(), cancellationToken);
        }
        catch (StoreException failure)
        {
            // A disk that is full or read-only needs its scrub all the more. Only a restart would notice that the position is old.
            LogNotSaved(context.Logger, context.Disk.State.Location, failure.Message);
        }
    }

    [LoggerMessage(9113, LogLevel.Warning, "The scrub of the disk {Location} cannot save its position. {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string location, string reason);
}
