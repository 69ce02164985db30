using OrleansStore.Storage.Files;

namespace OrleansStore.Storage.Tables.Reading;

/// <summary>Opens the files of tables on demand, and closes the least recently used ones above a limit. Safe for concurrent use.</summary>
internal sealed class OpenFiles(int limit)
{
    // Guards the list and the state of all slots. No file is opened or closed under it.
    private readonly Lock _gate = new();

    // The slots whose file is open and has no reader, least recently used first.
    private readonly LinkedList<Slot> _idle = [];

    /// <summary>Returns the open file of a slot, which stays open until the lease is disposed of.</summary>
    public Lease Acquire(Slot slot)
    {
        if (TryAcquire(slot, opened: null) is { } file)
        {
            return new Lease(this, slot, file);
        }

        var opened = slot.Open();
        var shared = TryAcquire(slot, opened)!;
        if (shared != opened)
        {
            opened.Dispose();
        }

        return new Lease(this, slot, shared);
    }

    /// <summary>Closes the file of a slot as soon as it has no reader.</summary>
    public void Close(Slot slot)
    {
        IBlockingFile? closing;
        lock (_gate)
        {
            slot.IsClosed = true;
            closing = slot.Node.List is null ? null : Detach(slot);
        }

        closing?.Dispose();
    }

    private IBlockingFile? TryAcquire(Slot slot, IBlockingFile? opened)
    {
        lock (_gate)
        {
            if ((slot.File ??= opened) is not null)
            {
                slot.Readers++;
                slot.Node.List?.Remove(slot.Node);
            }

            return slot.File;
        }
    }

    private void Release(Slot slot)
    {
        IBlockingFile? closing = null;
        lock (_gate)
        {
            if (--slot.Readers == 0)
            {
                _idle.AddLast(slot.Node);
                closing = slot.IsClosed ? Detach(slot) : _idle.Count > limit ? Detach(_idle.First!.Value) : null;
            }
        }

        closing?.Dispose();
    }

    private IBlockingFile? Detach(Slot slot)
    {
        _idle.Remove(slot.Node);
        (var file, slot.File) = (slot.File, null);
        return file;
    }

    internal readonly struct Lease(OpenFiles files, Slot slot, IBlockingFile file) : IDisposable
    {
        public IBlockingFile File => file;

        public void Dispose() => files.Release(slot);
    }

    /// <summary>The file of one table, whether it is open or not.</summary>
    internal sealed class Slot
    {
        public Slot(Func<IBlockingFile> open) => (Open, Node) = (open, new(this));

        public Func<IBlockingFile> Open { get; }

        public LinkedListNode<Slot> Node { get; }

        public IBlockingFile? File { get; set; }

        public int Readers { get; set; }

        public bool IsClosed { get; set; }
    }
}
