namespace OrleansStore.Service.Wire;

/// <summary>The kind of a payload between datacenters. The values are part of the wire format: append only, and 0 is never valid.</summary>
public enum WireKind : byte
{
    /// <summary>A message between two replicas of a bucket's Raft group: <see cref="RaftCodec"/>.</summary>
    Raft = 1,

    /// <summary>A request that a router forwards to a replica in another datacenter: <see cref="ForwardedRequestCodec"/>.</summary>
    Request = 2,

    /// <summary>The reply to a forwarded request: <see cref="ForwardedReplyCodec"/>.</summary>
    Reply = 3,

    /// <summary>A leader announces a snapshot: <see cref="SnapshotTransferCodec"/>.</summary>
    SnapshotOffer = 4,

    /// <summary>A piece of an announced snapshot: <see cref="SnapshotTransferCodec"/>.</summary>
    SnapshotChunk = 5,

    /// <summary>The progress of the receiver of a snapshot: <see cref="SnapshotTransferCodec"/>.</summary>
    SnapshotProgress = 6,

    /// <summary>The heartbeats of many buckets, or the answers to them: <see cref="HeartbeatsCodec"/>.</summary>
    Heartbeats = 7,

    /// <summary>A query for the log positions of a datacenter's replicas: <see cref="PositionsCodec"/>.</summary>
    PositionsQuestion = 8,

    /// <summary>One part of the response to a position query: <see cref="PositionsCodec"/>.</summary>
    Positions = 9,

    /// <summary>A step of a backup's cut, for all silos of the datacenter: <see cref="CutCodec"/>.</summary>
    Cut = 10,

    /// <summary>A call to a silo as a whole, or its reply.</summary>
    SiloCall = 11,

    /// <summary>The load of a silo on a keyspace, for all silos of the datacenter: <see cref="LoadReportCodec"/>.</summary>
    Load = 12,
}
