namespace OrleansStore;

/// <summary>The memory limit of a process or of one of its silos, and every share of it. Each user of a share may add a floor or a ceiling.</summary>
/// <remarks>
/// The shares are caps, and add up to more than the limit, because a single load rarely fills several. If they do fill, the measured heap decides: changes,
/// cache and events shrink to a half from 55 % of the limit, and to an eighth from 70 %, where writes that add data are refused.
/// </remarks>
internal readonly record struct MemoryPlan(long LimitBytes)
{
    /// <summary>The changes of all buckets that are not in tables yet.</summary>
    public long ChangeBytes => LimitBytes / 8;

    /// <summary>The cached blocks of tables.</summary>
    public long CacheBytes => LimitBytes / 5;

    /// <summary>The records that one transaction deletes or sorts. Writes also wait while the unflushed changes exceed this.</summary>
    public long RangeBytes => LimitBytes / 4;

    /// <summary>The changes that watches have not delivered yet.</summary>
    public long EventBytes => LimitBytes / 4;

    /// <summary>The request lines and headers that are unusually large. The number of connections covers the others.</summary>
    public long HeaderBytes => LimitBytes / 16;

    /// <summary>The body bytes that HTTP/2 connections have buffered, and that their requests have not read yet.</summary>
    public long ReadAheadBytes => LimitBytes / 8;

    public long BodyBytes => LimitBytes / 8;

    public long ResponseBytes => LimitBytes / 6;

    /// <summary>The records that buckets have copied from tables, and that their callers have not received yet.</summary>
    public long ReplyBytes => LimitBytes / 16;

    /// <summary>The records that transactions over several buckets have read, and keep until they end.</summary>
    public long TransactionBytes => LimitBytes / 6;

    /// <summary>The blocks of files that are being transferred.</summary>
    public long BlockBytes => LimitBytes / 8;

    /// <summary>The snapshots of the buckets that load at the same time. Each can read as much log again.</summary>
    public long LoadBytes => LimitBytes / 16;

    /// <summary>The locks and leases of one keyspace.</summary>
    public long LockBytes => LimitBytes / 8;

    /// <summary>The sessions of one keyspace, with their unacknowledged results. New sessions open up to half of this.</summary>
    public long SessionBytes => LimitBytes / 16;

    /// <summary>The keys of waiting jobs that the watches of queues have read ahead.</summary>
    public long BacklogBytes => LimitBytes / 32;

    /// <summary>The nodes, instances and checks of the service registry.</summary>
    public long RegistryBytes => LimitBytes / 4;

    /// <summary>The users, roles, credentials and logins.</summary>
    public long AccessBytes => LimitBytes / 8;

    /// <summary>The replicas up to which callers may add buckets. Each takes memory while it is in use, even if it is empty.</summary>
    public long Replicas => LimitBytes / (56 << 10);

    /// <summary>A watch keeps its request, its cursors and a small event, which no other share counts.</summary>
    public long Watches => LimitBytes / (96 << 10);

    /// <summary>Also limits the open requests of a front, because one connection can carry thousands.</summary>
    public long Connections => Math.Min(Watches * 3 / 2, LimitBytes / 4 / InputBufferBytes);

    /// <summary>As <see cref="Connections"/>, but one that uses HTTP/2 or has uploaded over TLS counts as several.</summary>
    public long WeightedConnections => Math.Max(Connections, LimitBytes / (128 << 10));

    /// <summary>Exceeds the open requests of a front, so that most overloads end in refusals instead of closed connections.</summary>
    public long Http2Streams => LimitBytes / (32 << 10);

    /// <summary>The bytes that a connection reads ahead of a request.</summary>
    public long InputBufferBytes => Math.Clamp(LimitBytes >> 17, 4 << 10, 128 << 10);

    /// <summary>The bytes that a connection buffers for a caller who does not read.</summary>
    public long OutputBufferBytes => Math.Clamp(LimitBytes >> 16, 4 << 10, 64 << 10);

    /// <summary>Returns the plan of this process. Its limit is the configured one, or that of the heap, the container or the machine if that is less.</summary>
    public static MemoryPlan OfProcess(long? configuredBytes) =>
        new(Math.Min(configuredBytes ?? long.MaxValue, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes));

    /// <summary>Returns the plan of each of several silos that share this one.</summary>
    public MemoryPlan SharedBy(int silos) => new(LimitBytes / silos);
}
