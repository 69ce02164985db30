using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Errands;
using OrleansStore.Buckets.Parts;
using OrleansStore.Buckets.Replicas;
using OrleansStore.Buckets.Replicas.Splits;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Consensus;
using OrleansStore.Consensus.Membership;
using OrleansStore.Consensus.Messages;

namespace OrleansStore.Buckets.Tests.Replicas;

/// <summary>Three replicas of a bucket, one clock, and storage that is instant unless it is held back.</summary>
internal sealed class ReplicaGroup
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    private readonly List<Member> _members = [];
    private readonly Queue<Action> _onTheWay = new();
    private readonly Queue<(Member From, RaftMessage Message)> _delayed = new();
    private readonly ReplicaId[] _ids;
    private ulong _lastToken;

    public ReplicaGroup(Func<BucketReplicaOptions, BucketReplicaOptions>? change = null, ushort featureLevel = FeatureLevels.Initial, ReplicaId[]? ids = null)
    {
        _ids = ids ?? [new ReplicaId(1), new ReplicaId(2), new ReplicaId(3)];
        var config = GroupConfig.Create(_ids);
        for (var id = 1; id <= 3; id++)
        {
            var options = new BucketReplicaOptions { Raft = new RaftOptions { Id = _ids[id - 1], Priority = id - 1 },
                HibernateAfter = TimeSpan.FromSeconds(5) };
            _members.Add(new Member(change?.Invoke(options) ?? options, config, Time, featureLevel));
        }

        Advance(TimeSpan.FromSeconds(1));
    }

    public ReplicaTime Time { get; private set; } = new(new MonotonicTime(TimeSpan.FromSeconds(100).Ticks), new WallTime(1_900_000_000_000));

    /// <summary>How many snapshots have left for another member.</summary>
    public int SnapshotsSent { get; private set; }

    /// <summary>Whether the sender of a snapshot learns that its transfer has ended.</summary>
    public bool ReportsTransfers { get; set; } = true;

    /// <summary>Whether snapshots are on their way and do not arrive; those that did arrive when it ends.</summary>
    public bool HoldsSnapshots
    {
        get;
        set
        {
            field = value;
            ArriveUnlessHeld();
        }
    }

    /// <summary>Selects the messages that do not arrive until <see cref="DeliverDelayed"/>.</summary>
    public Predicate<RaftMessage>? Delays { get; set; }

    public Member this[int id] => _members[id - 1];

    /// <summary>Far enough for everything but a test of deadlines.</summary>
    public MonotonicTime Later => Time.Now + TimeSpan.FromMinutes(5);

    public static StoreKey Key(string text) => StoreKey.FromText(text);

    public static Operation Put(string key, string value) => Operation.Put(Key(key), System.Text.Encoding.UTF8.GetBytes(value), "text/plain");

    public void Advance(TimeSpan time) => Time = new ReplicaTime(Time.Now + time, Time.Wall + time);

    public void SetWallClocks(TimeSpan by) => Time = Time with { Wall = Time.Wall + by };

    /// <summary>Ends a replica and starts it anew from what it has written.</summary>
    public void Restart(int id) => _members[id - 1] = _members[id - 1].Restart(Time);

    public void Elect(int id)
    {
        this[id].Replica.CampaignsFirst = true;
        this[id].Replica.Wake(Time);
        this[id].Replica.CampaignsFirst = false;
        Settle();
        Assert.Equal(RaftRole.Leader, this[id].Replica.Status.Role);
    }

    public ulong Submit(int id, BucketRequest request, bool campaignsFirst = false)
    {
        this[id].Replica.CampaignsFirst = campaignsFirst;
        this[id].Replica.Submit(Time, ++_lastToken, request);
        return _lastToken;
    }

    /// <summary>Submits a request and lets everything settle; its answer must be there.</summary>
    public BucketReply Ask(int id, BucketRequest request)
    {
        var token = Submit(id, request);
        Settle();
        return this[id].TakeReply(token);
    }

    public WriteResult Write(int id, Transaction transaction, RequestIdentity identity = default) =>
        Ask(id, new WriteRequest(identity, transaction, Later)).Write!;

    public ReadResult Read(int id, string key) => Ask(id, new ReadRequest(Key(key), ReadConsistency.Linearizable, Later)).Read!;

    public void Tick(int count)
    {
        for (; count > 0; count--)
        {
            Advance(TickInterval);
            foreach (var member in _members)
            {
                member.Replica.Tick(Time);
            }

            Settle();
        }
    }

    public void Settle()
    {
        var isBusy = true;
        while (isBusy)
        {
            isBusy = false;
            foreach (var member in _members)
            {
                foreach (var message in member.Flush(Time))
                {
                    isBusy = true;
                    Deliver(member, message);
                }
            }
        }
    }

    public void DeliverDelayed()
    {
        Delays = null;
        while (_delayed.TryDequeue(out var each))
        {
            Deliver(each.From, each.Message);
        }

        Settle();
    }

    private void ArriveUnlessHeld()
    {
        while (!HoldsSnapshots && _onTheWay.TryDequeue(out var arrive))
        {
            arrive();
        }
    }

    private void Deliver(Member from, RaftMessage message)
    {
        // A member that was added and has not come is as good as cut off.
        if (from.IsCut || _members.ElementAtOrDefault(Array.IndexOf(_ids, message.To)) is not { IsCut: false } to)
        {
            return;
        }

        if (Delays?.Invoke(message) == true)
        {
            _delayed.Enqueue((from, message));
        }
        else if (message.Type == RaftMessageType.InstallSnapshot)
        {
            SnapshotsSent++;
            var state = from.DecodeSnapshot();
            _onTheWay.Enqueue(() =>
            {
                to.Replica.ReceiveSnapshot(Time, message with { Snapshot = new RaftSnapshot(message.Snapshot!.Metadata, 77) }, state);
                if (ReportsTransfers)
                {
                    from.Replica.ReportSnapshot(Time, message.To, isDelivered: true);
                }
            });
            ArriveUnlessHeld();
        }
        else
        {
            to.Replica.Receive(Time, message);
        }
    }

    /// <summary>One replica and what came out of it.</summary>
    internal sealed class Member
    {
        private readonly Dictionary<ulong, BucketReply> _replies = [];
        private readonly BucketReplicaOptions _options;
        private readonly GroupConfig _config;
        private readonly ushort _featureLevel;
        private byte[] _snapshot = [];

        private SplitOrder? _split;

        public Member(BucketReplicaOptions options, GroupConfig config, ReplicaTime time, ushort featureLevel = FeatureLevels.Initial)
            : this(options, new RaftStartState { Config = config }, time, featureLevel)
        {
        }

        private Member(BucketReplicaOptions options, RaftStartState start, ReplicaTime time, ushort featureLevel)
        {
            (_options, _config, _featureLevel) = (options, start.Config, featureLevel);

            // As if the group had begun at this level.
            var state = BucketState.Create(BucketLimits.Default);
            state.Apply(new RaiseFeatureLevelCommand(WallTime.Zero, featureLevel));
            Replica = new BucketReplica(options, start, state, null, null, new SplitMix64(options.Raft.Id.Value), time) { FeatureFloor = featureLevel };
        }

        public BucketReplica Replica { get; }

        public List<ReplicaWrite> Writes { get; } = [];

        /// <summary>Deliveries that it has asked for; whoever takes one out performs it.</summary>
        public List<ErrandDelivery> Errands { get; } = [];

        /// <summary>Transactions over several buckets that it wants to have concluded.</summary>
        public List<PartSettlement> Settlements { get; } = [];

        public int SnapshotsTaken { get; private set; }

        public bool IsCut { get; set; }

        /// <summary>The entries that storage holds, if the replica reads them.</summary>
        public List<Entry> Stored { get; } = [];

        public int LogReads { get; private set; }

        public bool FailsLogReads { get; set; }

        public bool HoldsLogReads { get; set; }

        /// <summary>Writes are not completed while this is set.</summary>
        public bool HoldsWrites { get; set; }

        /// <summary>Whether there is no room for snapshots.</summary>
        public bool IsFull { get; set; }

        /// <summary>The same replica after a restart; nothing of its log was ever replaced or dropped.</summary>
        public Member Restart(ReplicaTime time) => new(
            _options,
            new RaftStartState
            {
                Config = _config,
                HardState = Writes.Last(write => write.HardState is not null).HardState!.Value,
                Entries = Writes.SelectMany(write => write.Entries.ToArray()).ToArray(),
            },
            time,
            _featureLevel);

        /// <summary>Does the driver's work for a committed split, and discards the child.</summary>
        public void Divide()
        {
            Replica.Split.Complete(_split!, hasSucceeded: true, _split!.Commit!.Work.Run(new BucketId(0), null, null).Parent);
        }

        public bool HasReply(ulong token) => _replies.ContainsKey(token);

        public BucketReply TakeReply(ulong token)
        {
            Assert.True(_replies.Remove(token, out var reply), $"request {token} was not answered");
            return reply;
        }

        public BucketState DecodeSnapshot()
        {
            var decoder = new StateDecoder();
            decoder.Append(_snapshot);
            return decoder.Complete();
        }

        public List<RaftMessage> Flush(ReplicaTime time)
        {
            var messages = new List<RaftMessage>();
            ReadLog(time);
            Replica.Flush();
            while (!Replica.Effects.IsEmpty)
            {
                var effects = Replica.Effects;
                messages.AddRange(effects.Messages);
                foreach (var reply in effects.Replies)
                {
                    Assert.True(_replies.TryAdd(reply.Token, reply), $"request {reply.Token} was answered twice");
                }

                var writes = effects.Writes.ToArray();
                var order = effects.Snapshot;
                Errands.AddRange(effects.Errands);
                _split = effects.Split ?? _split;
                Settlements.AddRange(effects.Settlements);
                effects.Clear();
                Writes.AddRange(writes);
                Array.ForEach(Replica.RetainedLog.IsEnabled ? writes : [], Store);
                if (writes.Length > 0 && !HoldsWrites)
                {
                    Replica.CompleteWrite(time, writes[^1].Token);
                }

                if (order is not null)
                {
                    Take(order, time);
                }

                Replica.Flush();
            }

            return messages;
        }

        private void Store(ReplicaWrite write)
        {
            var replaced = write.InstalledSnapshot is not null ? LogIndex.None : write.Entries.IsEmpty ? (LogIndex?)null : write.Entries.Span[0].Index;
            if (write.CompactedTo is not null || (Stored.Count > 0 && Stored[^1].Index >= replaced))
            {
                Stored.RemoveAll(entry => entry.Index >= replaced || entry.Index <= write.CompactedTo?.Index);
            }

            Stored.AddRange(write.Entries.Span);
        }

        private void ReadLog(ReplicaTime time)
        {
            while (!HoldsLogReads && Replica.RetainedLog.Reads.TryTake(out var read))
            {
                LogReads++;
                var first = Stored.FindIndex(entry => entry.Index == read.Previous.Next);
                var term = FailsLogReads || first < 0 ? null : first == 0 ? read.PreviousTerm : Stored[first - 1].Term;
                Replica.RetainedLog.CompleteRead(time, read, term, Stored.Skip(first).TakeWhile(entry => entry.Index <= read.Last).Take(20).ToArray());
            }
        }

        private void Take(SnapshotOrder order, ReplicaTime time)
        {
            if (IsFull)
            {
                Replica.AbandonSnapshot(time);
                return;
            }

            var encoder = new StateEncoder(order.View);
            var stream = new MemoryStream();
            var buffer = new byte[100];
            while (!encoder.IsCompleted)
            {
                stream.Write(buffer, 0, encoder.Write(buffer));
            }

            _snapshot = stream.ToArray();
            SnapshotsTaken++;
            Replica.CompleteSnapshot(time, new RaftSnapshot(order.Metadata, 1));
        }
    }
}
