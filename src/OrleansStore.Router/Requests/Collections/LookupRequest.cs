using System.Collections.Immutable;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Indexes;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Routing.Access;
using OrleansStore.Service.Routing.Claims;
using OrleansStore.Service.Routing.Indexes;
using OrleansStore.Service.Routing.Keyspaces;
using OrleansStore.Service.Routing.Scans;

namespace OrleansStore.Service.Requests.Collections;

/// <summary>Finds the document that has a unique value. Over several buckets, it reads only the claim and its claimants.</summary>
/// <param name="scan">The scan of the value's one entry.</param>
/// <param name="isGuarded">As <see cref="IndexQuery.IsGuarded"/>.</param>
internal sealed class LookupRequest(IndexScan scan, bool isGuarded) : DataRequest<(ReadStatus Status, IndexPage? Page)>
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public override string OperationName => "read";

    private byte[] Values => scan.Ranges[0].Fixed;

    /// <summary>Gives the results of a scan the keys of their documents in place of their positions.</summary>
    public static ImmutableArray<StoreRecord> DocumentsOf(ReadOnlyMemory<byte> collection, ImmutableArray<StoreRecord> results) => ImmutableArray.CreateRange(
        results, static (record, name) => record with { Key = CollectionName.DocumentOf(name.Span, IndexEntry.IdOf(record.Key.Bytes).Span) }, collection);

    public override void RequireAccess(AccessCheck access) =>
        access.Records(StoreAction.Scan, NamespaceId.Default, CollectionName.DocumentsOf(scan.Collection.Span));

    public override async ValueTask<(ReadStatus Status, IndexPage? Page)> RouteAsync(
        KeyspaceRouter router, RequestContext context, CancellationToken cancellationToken)
    {
        var entries = new ScanRequest(NamespaceId.Default, CollectionName.DocumentsOf(scan.Collection.Span), limit: 1) { Index = scan };
        if (isGuarded || (router.Map.BucketCount.Value > 1 && !ScanRun.StaysTogether(router.Map, entries)))
        {
            return await FollowClaimAsync(router, context, cancellationToken);
        }

        var page = await router.Scanner.ScanAsync(entries, context, cancellationToken);
        return (page.Status, new IndexPage(DocumentsOf(scan.Collection, page.Records), Cursor: null));
    }

    public override string StatusOf((ReadStatus Status, IndexPage? Page) result) => Enum.GetName(result.Status)!;

    protected override bool TryTakeQuota(KeyspaceRouter router) => router.Quotas.TryTake(NamespaceId.Default, needsLeader: true);

    protected override (ReadStatus Status, IndexPage? Page) Throttled(KeyspaceRouter router) => (ReadStatus.Throttled, null);

    private async ValueTask<(ReadStatus Status, IndexPage? Page)> FollowClaimAsync(KeyspaceRouter router, RequestContext context, CancellationToken token)
    {
        using var clock = router.Environment.StartClock(context, token);
        var lockKey = ClaimId.Of(scan.Collection.Span, scan.Build, Values).LockKey;
        var read = new ScanRequest(NamespaceId.Default, lockKey.Bytes) { Index = scan with { Kind = IndexScanKind.Claim } };
        for (ReadOnlyMemory<byte> earlier = default; ;)
        {
            var claim = await router.Reader.ReadPartitionAsync(read, context, clock);
            if (claim.Records is not [{ Value: var value }])
            {
                return (claim.Status, Found(null, Guard.Compare(lockKey, CompareField.Holders, CompareOperator.Equal, 0)));
            }

            // A value passes only to a later claimant. So if none has it in this order, and the claim stays the same, there was an instant without a holder.
            var claimants = Claimant.DecodeClaim(value, id => IndexEntry.Of(CollectionName.DocumentOf(scan.Collection.Span, id.Span), scan.Build, Values));
            foreach (var key in value.Span.SequenceEqual(earlier.Span) ? [] : claimants.Select(static each => each.Entry.Document))
            {
                var reply = await router.Reader.ReadAsync(key, ReadConsistency.Linearizable, context.After(router.Now - clock.Started), token);
                if (KeyspaceIndexes.RecordOf(reply) is { } document && IndexValues.Contains(scan.Index.Of(document.Value), Values))
                {
                    return (ReadStatus.Found, Found(document, Guard.RevisionIn(key, document.ModifyRevision)));
                }
            }

            if (!value.Span.SequenceEqual(earlier.Span))
            {
                earlier = value;
            }
            else if (!isGuarded)
            {
                return (ReadStatus.Found, Found(null, guard: null));
            }
            else
            {
                // The guard holds only for a claim without claimants.
                var steps = router.Indexes.StepsOf(context, clock);
                var grace = ClaimRun.GraceAt(router.Environment.Client.Distance);
                var pending = await steps.ReleaseAsync(claimants, router.Now - clock.Started < grace ? grace : TimeSpan.Zero);
                await (pending.Count == 0 ? Task.CompletedTask : steps.PauseAsync(PollInterval));
                earlier = default;
            }
        }
    }

    private IndexPage Found(StoreRecord? document, Guard? guard) => new(document is null ? [] : [document], Cursor: null) { Guard = isGuarded ? guard : null };
}
