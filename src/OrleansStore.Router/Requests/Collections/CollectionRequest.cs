using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Calls;

namespace OrleansStore.Service.Requests.Collections;

/// <summary>Applies a change to the schema of a collection if it needs that, and returns its status.</summary>
/// <remarks>Any change but the empty one adopts a schema of format 1. The schema is written with the caller's rights.</remarks>
internal sealed class CollectionRequest(string name, CollectionChange change) : CollectionRequestBase<CollectionStatus>(name)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(4);

    private KeyspaceRights? _limits;

    /// <summary>Whether the nearest replica may answer, if it shows nothing to change or to wait for.</summary>
    public bool PrefersNearby { get; init; }

    public override string AuditName => "collection";

    public override void RequireAccess(AccessCheck access)
    {
        access.Record(StoreAction.Read, CollectionName.SchemaOf(NameBytes.Span));
        _limits = access.Limits;
    }

    /// <summary>Describes a collection. The ids of its documents, and their number, are only for a caller that may list them.</summary>
    public static CollectionStatus StatusOf(string name, CollectionState state, KeyspaceRights? limits)
    {
        var mayList = limits?.Covers(KeyRights.Read, KeyRange.Of(NamespaceId.Default, CollectionName.DocumentsOf(CollectionName.Encode(name)))) != false;
        var indexes = state.Indexes.Select(build => new IndexInfo(
            build.Values.Definition, build.Phase, mayList ? [.. build.Problems.Select(static each => each with { Id = DocumentIds.Decode(each.Id) })] : []));
        return new CollectionStatus(name, state.Version, state.MinVersion, [.. indexes])
        {
            IsPreparing = state.IsPreparing,
            IsSettled = state.IsSettled,
            Progress = mayList ? state.Progress : default,
            Stall = state.Stall,
        };
    }

    protected override async ValueTask<CollectionStatus> RunAsync(CancellationToken cancellationToken)
    {
        if (PrefersNearby && await ReadStateAsync(ReadConsistency.Eventual, cancellationToken) is { IsPreparing: false } nearby && Satisfies(nearby, change))
        {
            return StatusOf(Name, nearby, _limits);
        }

        var (state, wanted, waitsUntil) = (await ReadStateAsync(ReadConsistency.Linearizable, cancellationToken), change, default(MonotonicTime));
        for (var attempt = 0; !Satisfies(state, wanted); attempt++)
        {
            await (attempt == 0 ? Task.CompletedTask : PauseAsync(FirstPause * Math.Min(attempt, 25), cancellationToken));
            if (await TryWriteAsync(wanted, cancellationToken))
            {
                (wanted, waitsUntil) = (wanted with { Rebuild = null }, Router.Now + (Own.Timeout < 2 * MaxWait ? Own.Timeout / 2 : MaxWait));
            }

            state = await ReadStateAsync(ReadConsistency.Linearizable, cancellationToken);
        }

        for (var pause = FirstPause; state.IsPreparing && Router.Now + pause < waitsUntil; pause *= 1.5)
        {
            await Task.Delay(pause, Router.Time, cancellationToken);
            state = await ReadStateAsync(ReadConsistency.Linearizable, cancellationToken) is { Exists: true } later ? later : state;
        }

        return StatusOf(Name, state, _limits);
    }

    /// <summary>Whether a change would leave a collection as it is. An error is left to the schema record, which is current.</summary>
    private bool Satisfies(CollectionState state, CollectionChange wanted)
    {
        try
        {
            return state.Exists && state.ToSchema() is var schema && ReferenceEquals(schema, schema.Apply(Name, wanted));
        }
        catch (StoreException)
        {
            return false;
        }
    }

    /// <returns>False if another write came first.</returns>
    private async Task<bool> TryWriteAsync(CollectionChange wanted, CancellationToken cancellationToken)
    {
        var (key, record) = (CollectionName.SchemaOf(NameBytes.Span), await ReadSchemaAsync(ReadConsistency.Linearizable, cancellationToken));
        var stored = record is null ? null : CollectionSchema.Parse(record.Value)
            ?? throw new StoreException(ErrorCode.PreconditionFailed, $"The record '{key}' is not a schema that this release can read.");
        if (stored is null ? !change.Creates : !stored.IsAdopted && change is { Creates: false, Declare: [], Rebuild: null, Drop: null, MinVersion: 0 })
        {
            throw Missing(record);
        }

        // A schema that is put again unchanged reaches a bucket that had a lower feature level the first time.
        var schema = (stored ?? new CollectionSchema([])).Apply(Name, wanted);
        if (ReferenceEquals(schema, stored) && stored.IsAdopted && (await ReadStateAsync(ReadConsistency.Linearizable, cancellationToken)).Exists)
        {
            return true;
        }

        if (schema.NeedsLevel10 && !Router.Environment.KnowsDocumentVersions)
        {
            throw new StoreException(ErrorCode.NotUpgraded, CollectionSchema.LevelProblem);
        }

        var put = Operation.Put(key, schema.HasClientFormat ? schema.EncodeInto(record!.Value) : schema.Encode(), "application/json", Expiry.Permanent);
        var write = new Transaction([record is null ? Guard.NotExists(key) : Guard.RevisionIn(key, record.ModifyRevision)], [put], StoreLimits.MaxValueBytes);
        var result = (await Router.Service.WriteAsync(write, default, Callers, cancellationToken)).Result;
        return result.Status == WriteStatus.Applied || (result.Status == WriteStatus.PreconditionFailed ? false : throw RecordFailures.Of(result));
    }
}
