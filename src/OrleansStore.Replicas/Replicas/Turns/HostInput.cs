using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Messages;
using OrleansStore.Consensus.Replication;
using OrleansStore.Service.Pooling;
using OrleansStore.Service.Tracing;
using OrleansStore.Storage;
using OrleansStore.Tables;

namespace OrleansStore.Service.Replicas.Turns;

/// <summary>An item in the mailbox of a bucket.</summary>
internal abstract record HostInput
{
    /// <summary>Whether it wakes a bucket that is not in memory. Ticks, link changes and late completions do not.</summary>
    public virtual bool Wakes => false;

    /// <summary>Releases what the input owns, because no replica takes it.</summary>
    public virtual void Discard()
    {
    }

    /// <summary>Called when the turn has finished with the input.</summary>
    public virtual void OnProcessed()
    {
    }

    /// <param name="Content">The request.</param>
    /// <param name="QueuedAt">When it was added to the mailbox.</param>
    public abstract record Request(BucketRequest Content, MonotonicTime QueuedAt) : HostInput
    {
        /// <summary>Measures the steps of the request; null if it is not traced.</summary>
        public ReplicaTrace? Trace { get; init; }

        public override bool Wakes => true;

        /// <summary>Returns the reply to the caller.</summary>
        public abstract void Reply(in BucketReply reply);
    }

    /// <summary>An input that is reused after its turn, because every write causes several of them.</summary>
    public abstract record Pooled<TSelf, TContent> : HostInput
        where TSelf : Pooled<TSelf, TContent>, new()
        where TContent : struct
    {
        private TContent _content;

        public ref readonly TContent Content => ref _content;

        public static TSelf Of(in TContent content)
        {
            var input = Pool<TSelf>.Rent();
            input._content = content;
            return input;
        }

        public override void OnProcessed()
        {
            _content = default;
            Pool<TSelf>.Return((TSelf)this);
        }
    }

    public sealed record Message : Pooled<Message, RaftMessage>
    {
        public override bool Wakes => true;
    }

    /// <summary>A snapshot was announced that is no newer than what is committed here.</summary>
    public sealed record Unneeded(RaftMessage Content) : HostInput
    {
        public override bool Wakes => true;
    }

    public sealed record Received(RaftMessage Content, SnapshotDescriptor Snapshot, BucketState State) : HostInput
    {
        public override void Discard() => State.Tables.Release();
    }

    public sealed record Due : HostInput
    {
        public override bool Wakes => true;
    }

    /// <summary>The bucket has moved away, so the replica frees its space.</summary>
    public sealed record Vacate(LogIndex Commit) : HostInput
    {
        public override bool Wakes => true;
    }

    /// <summary>Runs an action in a turn. Its argument is null if the replica could not be loaded.</summary>
    public sealed record Visit(Action<BucketReplica?> Action) : HostInput
    {
        public override bool Wakes => true;
    }

    /// <summary>Runs an action in a turn, unless the replica is not in memory.</summary>
    public sealed record IfLoaded(Action<BucketReplica> Action, Action? Otherwise = null) : HostInput
    {
        public override void Discard() => Otherwise?.Invoke();
    }

    /// <summary>The process is about to stop, so the replica hands over leadership.</summary>
    public sealed record Resign : HostInput;

    /// <summary>Unloads the bucket in any state.</summary>
    public sealed record Leave(TaskCompletionSource Done) : HostInput;

    public sealed record Tick : HostInput
    {
        public static readonly Tick Instance = new();
    }

    /// <summary>Some waiting history requests have reached their deadline.</summary>
    public sealed record HistoryDue : HostInput;

    public sealed record Completed : Pooled<Completed, AppendCompletion>;

    /// <summary>A read of the stored log has ended. The term is null if it has failed.</summary>
    public sealed record LogRead(WriterEpoch Writer, StoredRead Read, Term? PreviousTerm, Entry[] Entries) : HostInput;

    public sealed record Fenced(WriterEpoch Writer) : HostInput;

    public sealed record Capacity : HostInput;

    public sealed record Snapshotted(WriterEpoch Writer, SnapshotMetadata Metadata, SnapshotDescriptor? Snapshot, bool IsHollow = false) : HostInput
    {
        /// <summary>The flush of a snapshot with tables, and the pinned tables that it has led to.</summary>
        public (StateFlush Flush, TablePin Tables)? Flushed { get; init; }

        /// <summary>Whether it failed because the disk is full.</summary>
        public bool LacksSpace { get; init; }

        public override void Discard() => Flushed?.Tables.Dispose();
    }

    /// <summary>The work for a split has ended. It has a half if the split was committed.</summary>
    public sealed record Divided(SplitOrder Order, bool HasSucceeded, BucketState? Half, bool LacksSpace = false) : HostInput
    {
        public override void Discard() => Half?.Tables.Release();
    }

    public sealed record Sent(ReplicaId Peer, Term Term, bool IsDelivered, LogIndex Index = default) : HostInput;

    /// <summary>A delivery of outbox messages has ended.</summary>
    public sealed record Delivered(BucketId Target, ErrandMark? Performed) : HostInput;

    public sealed record PeerLost(DatacenterId Datacenter) : HostInput;

    /// <summary>A table of the bucket is damaged or missing.</summary>
    public sealed record Damaged(CorruptionException Damage) : HostInput;

    public sealed record Failed(Exception Reason) : HostInput;
}
