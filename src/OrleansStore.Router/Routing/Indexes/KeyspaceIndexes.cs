using System.Collections.Immutable;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Claims;
using OrleansStore.Service.Routing.Deletions;
using OrleansStore.Service.Routing.Reads;
using OrleansStore.Service.Routing.Routes;
using OrleansStore.Service.Routing.Scans;
using OrleansStore.Service.Routing.Writes;

namespace OrleansStore.Service.Routing.Indexes;

/// <summary>The build that serves the queries of an index.</summary>
/// <param name="Build">The build.</param>
/// <param name="Versions">The build of its collection's <see cref="OrleansStore.Indexes.DocumentVersion.Index"/>, in any phase; null if there is none.</param>
internal sealed record ReadyIndex(IndexBuild Build, IndexBuild? Versions);

/// <summary>The parts of a keyspace's router that queries and keepers of indexes use, and the builds that it knows to be ready.</summary>
/// <remarks>Safe for concurrent use.</remarks>
internal sealed record KeyspaceIndexes(
    RouterEnvironment Environment, KeyspaceRoutes Routes, BucketReader Reader, KeyspaceScanner Scanner, BucketWriter Writer, PrefixDeleter Deleter)
{
    private const int MaxKnown = 4096;

    // A build stays ready until it is retired, and its buckets then refuse it. So an outdated entry costs a retry, and never gives a wrong result.
    private ImmutableSortedDictionary<string, ReadyIndex> _ready = ImmutableSortedDictionary.Create<string, ReadyIndex>(StringComparer.Ordinal);

    /// <summary>The context of the requests of keepers.</summary>
    public static RequestContext Background { get; } = new(TimeSpan.FromSeconds(5), InternalPrincipal.Store);

    public ReadyIndex? FindReady(string collection, string index) => Volatile.Read(ref _ready).GetValueOrDefault(KeyOf(collection, index));

    public void NoteReady(string collection, ReadyIndex index) =>
        ImmutableInterlocked.Update(ref _ready, known => (known.Count < MaxKnown ? known : known.Clear()).SetItem(KeyOf(collection, index.Build.Name), index));

    public StepSender StepsOf(RequestContext context, RequestClock clock) => new(Environment, Routes, context, clock);

    /// <summary>Returns the record of a read; null if there is none.</summary>
    /// <exception cref="StoreException">The read was not served.</exception>
    public static StoreRecord? RecordOf(StoreReply<ReadResult> reply) =>
        reply.Result.Status is ReadStatus.Found or ReadStatus.NotFound ? reply.Result.Record : throw RecordFailures.Of(reply.Result.Status);

    /// <summary>Returns the state of a collection from a read of its record.</summary>
    public static CollectionState StateOf(StoreReply<ReadResult> reply) =>
        RecordOf(reply) is { } record ? CollectionState.Decode(record.Value) : CollectionState.None;

    // No name of a collection contains this separator, so a caller cannot name the index of another collection.
    private static string KeyOf(string collection, string index) => $"{collection}/@doc/{index}";
}
