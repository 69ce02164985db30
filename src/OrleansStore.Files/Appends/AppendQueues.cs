namespace OrleansStore.Files.Appends;

/// <summary>Orders the appends of this process to each file in rounds, so that they do not conflict with each other. Safe for concurrent use.</summary>
/// <remarks>
/// A round has the oldest waiting appends. The next one begins when each of them has ended or has asked for another turn.
/// <para>The appends of a round are sent as a chain, without waiting for their results. Each writes an empty receipt, and its successor requires that receipt
/// and the next version of the name. If one fails or is overtaken, the rest fail too, and join the next round. One combined write would be cheaper, but a
/// caller's revision would then cover bytes that it has not seen.</para>
/// </remarks>
internal sealed class AppendQueues
{
    private const int MaxRound = 128;

    private readonly Lock _lock = new();
    private readonly Dictionary<(KeyspaceId Keyspace, string Path), List<Entry>> _queues = [];

    /// <summary>Returns the entry of one request. It joins the queue with its first turn, and leaves it when it is disposed of.</summary>
    public Entry CreateEntry(KeyspaceId keyspace, string path) => new(this, (keyspace, path));

    private void Replace(Entry entry, AppendTurn? next)
    {
        entry.Turn?.Pass(null);
        AppendTurn[] round = [];
        lock (_lock)
        {
            var queue = _queues.GetValueOrDefault(entry.File) ?? (_queues[entry.File] = []);
            if (next is null)
            {
                queue.Remove(entry);
            }
            else if (entry.Turn is null)
            {
                queue.Add(entry);
            }

            (entry.Turn, entry.IsInRound) = (next, false);
            if (queue.Count == 0)
            {
                _queues.Remove(entry.File);
            }
            else if (queue[..Math.Min(MaxRound, queue.Count)] is var oldest && !oldest.Exists(static each => each.IsInRound))
            {
                oldest.ForEach(static each => each.IsInRound = true);
                round = [.. oldest.Select(static each => each.Turn!)];
            }
        }

        for (var i = 0; i < round.Length; i++)
        {
            round[i].Begin(i > 0 ? round[i - 1] : null, hasSuccessor: i + 1 < round.Length);
        }
    }

    /// <summary>The place of one request in the queue of its file.</summary>
    internal sealed class Entry(AppendQueues queues, (KeyspaceId Keyspace, string Path) file) : IDisposable
    {
        public (KeyspaceId Keyspace, string Path) File => file;

        public AppendTurn? Turn { get; set; }

        public bool IsInRound { get; set; }

        /// <summary>Ends the previous turn, and returns the next one, which may not have begun.</summary>
        public AppendTurn NextTurn()
        {
            var turn = new AppendTurn();
            queues.Replace(this, turn);
            return turn;
        }

        public void Dispose() => queues.Replace(this, null);
    }
}
