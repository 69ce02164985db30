using OrleansStore.Files.Blocks;
using OrleansStore.Files.Copies;

namespace OrleansStore.Files.Disks;

/// <summary>Counts the copies in plaintext on a disk of a datacenter with a master key. Safe for concurrent use.</summary>
/// <remarks>The count may be too high. It is 0 only if a whole sweep found no plaintext, and no writer of plaintext has run since it began.</remarks>
/// <param name="isNew">Whether the disk was just created, so that it needs no sweep to be known as empty.</param>
internal sealed class PlaintextTally(bool isNew)
{
    private readonly Lock _gate = new();
    private PlaintextCount? _swept = isNew ? default(PlaintextCount) : null;
    private PlaintextCount _begun;
    private PlaintextCount _ended;
    private PlaintextCount _endedBeforeSweep;

    /// <summary>The copies; null until the first complete sweep.</summary>
    public PlaintextCount? Count
    {
        get
        {
            lock (_gate)
            {
                return _swept + (_begun - _endedBeforeSweep);
            }
        }
    }

    /// <summary>Counts a copy before its frames are written, if any of them is plaintext. The writer then calls <see cref="EndWrite"/> at its end.</summary>
    public bool TryBeginWrite(BlockShape block, ReadOnlySpan<Frame> frames)
    {
        foreach (var frame in frames)
        {
            if (frame.Length > FrameFormat.HeaderBytes && !FrameFormat.IsEncrypted(frame.Bytes.Span))
            {
                lock (_gate)
                {
                    _begun += new PlaintextCount(1, block.Length);
                    return true;
                }
            }
        }

        return false;
    }

    public void EndWrite(BlockShape block)
    {
        lock (_gate)
        {
            _ended += new PlaintextCount(1, block.Length);
        }
    }

    /// <summary>Returns the ticket for <see cref="EndSweep"/>.</summary>
    public PlaintextCount BeginSweep()
    {
        lock (_gate)
        {
            return _ended;
        }
    }

    /// <summary>Records the result of a sweep that covered the whole disk.</summary>
    public void EndSweep(PlaintextCount ticket, PlaintextCount found)
    {
        lock (_gate)
        {
            (_endedBeforeSweep, _swept) = (ticket, found);
        }
    }

    /// <summary>Shows progress between two sweeps. It never takes off the last copy, because only a sweep proves that the deletions succeeded.</summary>
    public void NoteReplaced(int bytes)
    {
        lock (_gate)
        {
            _swept = _swept is { Copies: > 1 } swept && swept.Bytes > bytes ? swept - new PlaintextCount(1, bytes) : _swept;
        }
    }
}
