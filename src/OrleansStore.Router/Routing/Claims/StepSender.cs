using System.Collections.Immutable;
using OrleansStore.Buckets.Indexes;
using OrleansStore.Placement;
using OrleansStore.Service.Routing.Calls;
using OrleansStore.Service.Routing.Routes;

namespace OrleansStore.Service.Routing.Claims;

/// <summary>Sends the steps on indexes of one request to the buckets of one keyspace. Safe for concurrent use.</summary>
/// <remarks>Its methods throw a <see cref="StoreException"/> if a bucket refuses, or does not answer before the deadline.</remarks>
internal sealed class StepSender(RouterEnvironment environment, KeyspaceRoutes routes, RequestContext context, RequestClock clock)
{
    private readonly RequestContext _context = context with { Seen = null };

    public KeyspaceId Keyspace => routes.Map.Keyspace;

    public RouterEnvironment Environment => environment;

    /// <returns>The result of the step; null if it is outdated.</returns>
    /// <exception cref="BucketSplitException">The bucket has split since the map was made.</exception>
    public async Task<byte[]?> SendAsync(PlacementMap map, BucketId bucket, IndexStep step, byte[]? tickets = null)
    {
        var tracker = new WriteTracker(step.ToTransaction().WithTickets(tickets), default(RequestIdentity), environment.Options);
        var result = await environment.Caller.CallAsync(routes.ToLeader(map, bucket), tracker, _context, clock);
        return result.Status is WriteStatus.Applied or WriteStatus.PreconditionFailed ? result.IndexData
            : throw RecordFailures.Of(result.Status == WriteStatus.OutcomeUnknown ? WriteStatus.Unavailable : result.Status);
    }

    /// <summary>Divides items by the buckets of their keys, and sends a step for each group.</summary>
    public Task<List<(ImmutableArray<T> Items, byte[]? Result)>> SendAsync<T>(
        IEnumerable<T> items, Func<T, StoreKey> keyOf, Func<ImmutableArray<T>, IndexStep> create) =>
        DivideAsync(items, keyOf, (map, bucket, group) => SendAsync(map, bucket, create(group)));

    /// <summary>Returns the claimants of those entries that do not exist, but that their claims list.</summary>
    public async Task<List<Claimant>> FindStaleAsync(IEnumerable<IndexEntry> entries)
    {
        var lacking = (await ReadAsync(entries, static entry => entry.Key)).Where(static each => each.Record is null).Select(static each => each.Entry);
        return [.. (await ReadAsync(lacking, static entry => entry.Claim.Key)).Where(static each => each.Record is not null).SelectMany(static each =>
            Claimant.DecodeClaim(each.Record!.Value, id => each.Entry.For(id.Span)).Where(claimant => claimant.Entry.Key == each.Entry.Key))];
    }

    /// <summary>Returns the entries that their claims do not list.</summary>
    public async Task<List<IndexEntry>> FindUnlistedAsync(IEnumerable<IndexEntry> entries) => [.. (await ReadAsync(entries, static entry => entry.Claim.Key))
        .Where(static each => each.Record is null
            || !Claimant.DecodeClaim(each.Record.Value, id => each.Entry.For(id.Span)).Any(claimant => claimant.Entry.Key == each.Entry.Key))
        .Select(static each => each.Entry)];

    /// <inheritdoc cref="IndexStep.Revoke"/>
    public async Task<List<(Claimant Claimant, Standing Standing)>> RevokeAsync(IEnumerable<Claimant> claimants, TimeSpan grace) =>
        [.. (await SendAsync(claimants, static each => each.Entry.Key, group => new IndexStep.Revoke(group, grace)))
            .SelectMany(static answer => answer.Items.Zip(answer.Result!, static (claimant, standing) => (claimant, (Standing)standing)))];

    /// <summary>Removes claimants that lack their values from their claims, and returns those whose writers may still use a ticket.</summary>
    public async Task<List<Claimant>> ReleaseAsync(IEnumerable<Claimant> claimants, TimeSpan grace)
    {
        var standings = (await RevokeAsync(claimants, grace)).ToLookup(static each => each.Standing, static each => each.Claimant);
        await SendAsync(standings[Standing.Fenced], static each => each.Entry.Claim.Key, static ended => new IndexStep.Claim([], ended, []));
        return [.. standings[Standing.Pending]];
    }

    /// <summary>Waits before something is tried again.</summary>
    /// <exception cref="StoreException">No time would be left afterwards.</exception>
    public async Task PauseAsync(TimeSpan pause)
    {
        if (pause >= clock.LastAttempt - environment.Now)
        {
            throw RecordFailures.Of(WriteStatus.Throttled);
        }

        await Task.Delay(pause, environment.Time);
        clock.ThrowIfCallerCancelled();
    }

    private async Task<IEnumerable<(IndexEntry Entry, StoreRecord? Record)>> ReadAsync(IEnumerable<IndexEntry> entries, Func<IndexEntry, StoreKey> keyOf)
    {
        var answers = await DivideAsync(entries, keyOf, async (map, bucket, group) =>
        {
            var query = new QueryTracker(new Transaction([], [.. group.Select(entry => Operation.Get(keyOf(entry)))]), since: null, environment.Options);
            var answer = await environment.Caller.CallAsync(routes.ToLeader(map, bucket), query, _context, clock);
            return answer.Status == WriteStatus.Applied ? answer.Steps : throw RecordFailures.Of(answer.Status);
        });
        return answers.SelectMany(static answer => answer.Items.Zip(answer.Result, static (entry, read) => (entry, read.Records.FirstOrDefault())));
    }

    private async Task<List<(ImmutableArray<T> Items, TResult Result)>> DivideAsync<T, TResult>(
        IEnumerable<T> items, Func<T, StoreKey> keyOf, Func<PlacementMap, BucketId, ImmutableArray<T>, Task<TResult>> send)
    {
        var map = routes.Map;
        var groups = items.GroupBy(item => map.BucketOf(keyOf(item).Namespace, keyOf(item).Bytes.Span))
            .SelectMany(static same => same.Chunk(IndexStep.MaxClaimants), static (same, group) => (Bucket: same.Key, Items: group.ToImmutableArray()));
        var answers = await Task.WhenAll(groups.Select(async group =>
        {
            try
            {
                return [(group.Items, await send(map, group.Bucket, group.Items))];
            }
            catch (BucketSplitException)
            {
                return await DivideAsync(group.Items, keyOf, send);
            }
        }));
        return [.. answers.SelectMany(static each => each)];
    }
}
