namespace OrleansStore.Buckets.StateMachine;

/// <summary>The feature levels of bucket state (invariant "versioned formats").</summary>
public static class FeatureLevels
{
    /// <summary>The level at which a bucket is created: the commands and the state format of format version 1.</summary>
    public const ushort Initial = 1;

    /// <summary>The level from which on a bucket knows leases, locks, and transactions with two branches.</summary>
    public const ushort Coordination = 2;

    /// <summary>
    /// The level of release 0.3. From here on a bucket can advance its revision, stores permanent records without an expiry, and knows increments with one.
    /// It also accepts the records of files.
    /// </summary>
    public const ushort Restore = 3;

    /// <summary>The level of release 0.4. From here on a compaction or a shortage of memory shortens the history, and revisions travel in pieces.</summary>
    /// <remarks>Transactions can also combine ranges with any other steps, and have a second branch over several buckets.</remarks>
    public const ushort Trimming = 4;

    /// <summary>The level from which a replica may keep its state in tables. No earlier release reads those.</summary>
    internal const ushort Tables = Trimming;

    /// <summary>The level of release 0.5.</summary>
    internal const ushort Growth = 5;

    /// <summary>The level of release 0.6.</summary>
    internal const ushort Hardening = 6;

    /// <summary>The level of release 0.8. Level 7 changed nothing in the state of a bucket.</summary>
    internal const ushort GrowingKeyspaces = 8;

    /// <summary>The level of release 0.9. From here on a growing keyspace remembers each request only in the slots of its keys.</summary>
    internal const ushort RequestSlots = 9;

    /// <summary>The level from which buckets maintain the indexes of collections.</summary>
    internal const ushort Indexes = RequestSlots;

    /// <summary>The level from which a restore can delete the records of a bucket first.</summary>
    internal const ushort Replacement = RequestSlots;

    /// <summary>The level from which the entry of a waiter gets the time at which it begins to hold its lock.</summary>
    internal const ushort GrantTimes = RequestSlots;

    /// <summary>The level of release 0.10. From here on the work of a command is bounded by the index entries that it changes.</summary>
    internal const ushort BoundedWork = 10;

    /// <summary>The level from which a bucket tells an abort that a restore has begun to delete its records.</summary>
    internal const ushort WholeAborts = BoundedWork;

    /// <summary>The level from which a transaction can have an <see cref="Intent"/>, and can drain a queue at a full disk.</summary>
    internal const ushort Intents = BoundedWork;

    /// <summary>The level from which no write lowers the version of a document, a failed index lists duplicates, and filters can exclude values.</summary>
    internal const ushort DocumentVersions = BoundedWork;

    /// <summary>The level from which tables store large values apart from their entries. Below it, an upgrade can be rolled back.</summary>
    internal const ushort SeparatedValues = BoundedWork;

    /// <summary>The lowest level of a running store. A bucket is below it while it replays an old log, and until its leader is next awake.</summary>
    public const ushort Oldest = RequestSlots;

    /// <summary>The highest level that this version knows; what a member announces.</summary>
    public const ushort Supported = BoundedWork;
}
