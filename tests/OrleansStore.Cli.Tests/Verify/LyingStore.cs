using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using OrleansStore.Http;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;

namespace OrleansStore.Cli.Tests.Verify;

/// <summary>A store behind the real HTTP facade that is right but for one lie out of many answers.</summary>
/// <param name="lie">The kind of wrong behaviour.</param>
/// <param name="oneOutOf">It takes the last of so many chances.</param>
/// <param name="most">How often it lies at most.</param>
/// <param name="real">
/// The correct store, or null for one in memory. That one never expires locks and leases, so it supports them only if that is the lie.
/// </param>
internal sealed class LyingStore(Lie lie, int oneOutOf, int most = int.MaxValue, IStoreService? real = null) : FakeStore
{
    private readonly IStoreService _store = real ?? new MemoryStore();
    private readonly ConcurrentDictionary<StoreKey, StoreReply<ReadResult>> _earlier = new();
    private int _chances;
    private int _second;
    private int _told;
    private int _writes;

    /// <summary>Raised at each write once there have been enough writes and lies for a verdict.</summary>
    public event Action? Exercised;

    /// <summary>Called at each write.</summary>
    public Action OnWrite { get; init; } = static () => { };

    /// <summary>Awaited before each write.</summary>
    public Func<Task> BeforeWrite { get; init; } = static () => Task.CompletedTask;

    /// <summary>How often it lied.</summary>
    public int Told => Volatile.Read(ref _told);

    // A single wrong answer can be hidden by a concurrent write.
    private int RequiredLies => lie switch
    {
        Lie.LostWrite or Lie.StaleRead or Lie.FlippedByte => Math.Min(most, 10),
        Lie.ForeignId or Lie.NoRoom or Lie.HalfATransaction => 1,
        _ => 0,
    };

    /// <summary>Serves it on a port of its own until the application is disposed.</summary>
    public static async Task<WebApplication> ServeAsync(LyingStore store)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server =>
        {
            server.ConfigureOrleansStore();
            server.Listen(IPAddress.Loopback, 0);
        });
        var web = builder.Build();

        // Like an earlier release, it has no watches and files. The facade would report them as unavailable, and the client would keep retrying.
        web.MapWhen(http => http.Request.Path.Value!.Split('/') is [_, _, "watch" or "files" or "uploads", ..], missing => missing.Run(http =>
        {
            (http.Response.StatusCode, http.Response.ContentType) = (404, "application/problem+json");
            return http.Response.WriteAsync("""{"status":404,"code":"not-found","detail":"There is no such route."}""");
        }));
        web.MapOrleansStore(store, new HttpFacadeOptions(), TimeProvider.System);
        await web.StartAsync();

        // The first answer takes the longest, and some runs allow only a second for it.
        using var client = new StoreClient(new Uri(web.Urls.First()));
        Assert.True(await client.IsReadyAsync());
        return web;
    }

    protected override Task AnswerAsync(GuardedRequest request, RequestContext context, CancellationToken cancellationToken) => request switch
    {
        CommitRequest write => WriteAsync(write.Transaction, write.Identity, context, cancellationToken),
        GetRequest get => ReadAsync(get.Key, get.Consistency, context, cancellationToken),
        ScanPageRequest page => _store.ExecuteAsync(page, context, cancellationToken).AsTask(),
        GetOutcomeRequest outcome => _store.ExecuteAsync(outcome, context, cancellationToken).AsTask(),
        StatusRequest => GetStatusAsync(),
        _ => base.AnswerAsync(request, context, cancellationToken),
    };

    private async Task<StoreReply<WriteResult>> WriteAsync(
        Transaction transaction, RequestIdentity callersId, RequestContext context, CancellationToken cancellationToken)
    {
        if (Interlocked.Increment(ref _writes) >= 200 && Told >= RequiredLies)
        {
            Exercised?.Invoke();
        }

        OnWrite();
        await BeforeWrite();
        if (lie == Lie.LostWrite && transaction is { Guards.IsEmpty: true, Operations: [{ Kind: OperationKind.Put } put] } && IsTime())
        {
            // It is decided as it would be, and not done.
            var before = await _store.ReadAsync(put.Key, ReadConsistency.Linearizable, context, cancellationToken);
            var outcome = before.Result.Record is null ? OperationOutcome.Created : OperationOutcome.Replaced;
            var revision = new Revision(before.Result.Revision.Value + 1);
            return new(before.Bucket, callersId.Id, new WriteResult(WriteStatus.Applied, revision) { Operations = [outcome], DurableCopies = 2 });
        }

        if (lie == Lie.ForeignId && IsTime())
        {
            return new(default, callersId.Id, new WriteResult(WriteStatus.IdempotencyMismatch, Revision.None));
        }

        if (lie == Lie.NoRoom && (Told > 0 || IsTime()))
        {
            return new(default, callersId.Id, new WriteResult(WriteStatus.DiskFull, Revision.None));
        }

        if (lie == Lie.HalfATransaction && transaction.Operations is [{ Kind: OperationKind.Increment } first, _] && IsTime())
        {
            transaction = Transaction.Of(first);
        }

        var id = lie == Lie.SecondEffect
            ? new RequestIdentity(RequestId.ForKey(string.Create(CultureInfo.InvariantCulture, $"{Interlocked.Increment(ref _second)}")))
            : callersId;
        return await _store.WriteAsync(transaction, id, context, cancellationToken);
    }

    private async Task<StoreReply<ReadResult>> ReadAsync(
        StoreKey key, ReadConsistency consistency, RequestContext context, CancellationToken cancellationToken)
    {
        if (real is null && lie != Lie.EndlessLease && key.Namespace == NamespaceId.System)
        {
            throw new StoreException(ErrorCode.BadRequest, "This store has no locks and leases.");
        }

        var reply = await _store.ReadAsync(key, consistency, context, cancellationToken);
        if (lie == Lie.StaleRead)
        {
            var earlier = _earlier.GetOrAdd(key, reply);
            return earlier.Result.Record?.ModifyRevision != reply.Result.Record?.ModifyRevision && IsTime() ? earlier : reply;
        }

        // After a failed condition, the facade reads the record with a short timeout, only for its ETag. No caller would see a lie in that value.
        if (lie == Lie.FlippedByte && reply.Result.Record is { } record && context.Timeout > TimeSpan.FromMilliseconds(500) && IsTime())
        {
            var value = record.Value.ToArray();
            value[^1] ^= 1;
            return reply with { Result = reply.Result with { Record = record with { Value = value } } };
        }

        return reply;
    }

    private async Task<StoreStatus> GetStatusAsync()
    {
        var status = await _store.GetStatusAsync();
        return lie == Lie.StoppedReplica && Volatile.Read(ref _writes) > 0
            ? status with { Buckets = [new BucketStatus(
                new BucketId(5), "dc1", "dc2", new Term(1), new LogIndex(1), new LogIndex(1), "failed", ["dc1", "dc2"])] }
            : status;
    }

    private bool IsTime()
    {
        return Interlocked.Increment(ref _chances) % oneOutOf == 0 && Interlocked.Increment(ref _told) <= most;
    }
}
