using OrleansStore.Embedded.Testing;
using OrleansStore.Files.Contents;
using OrleansStore.Files.Names;
using OrleansStore.Files.Requests;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using static OrleansStore.Files.Tests.Restores.RestoreCalls;

namespace OrleansStore.Files.Tests.Restores;

/// <summary>Changes a store in the ways that a backup treats differently: records, leases, sessions, expiries, files and their versions.</summary>
internal sealed class RandomChanges
{
    private const string Sessions = "sessions";

    private readonly VirtualCluster _store;
    private readonly Random _random;
    private LeaseId _lease;
    private LeaseId _session;

    public RandomChanges(VirtualCluster store, Random random)
    {
        (_store, _random) = (store, random);
        store.PutKeyspace(new KeyspaceWish(Sessions) { Buckets = 1 });
        store.Execute(1, new SetVersionRuleRequest("docs/", new()));
        store.Fill(1000);
        store.Fill(200, Sessions);
        RenewLeases();
    }

    private string AnyKey => $"key-{_random.Next(12) * 100}";

    private string AnyPath => $"{(_random.Next(2) == 0 ? "docs/" : "")}file-{_random.Next(3)}";

    public void MakeSome()
    {
        for (var count = _random.Next(8); count > 0; count--)
        {
            MakeOne();
        }
    }

    /// <summary>Begins to move files over versioned ones for a while. A cut that begins now may meet their prepared transactions.</summary>
    public Task<FileWriteResult[]> BeginMoves()
    {
        var sources = Enumerable.Range(0, 4).Select(i => $"moved-{i}-{_random.Next(1000)}").ToList();
        sources.ForEach(path => _store.Put(1, path, ClusterCalls.RandomBytes(5000)));
        return _store.Begin(1, () => Task.WhenAll(sources.Select(async (path, i) =>
        {
            await Task.Delay(TimeSpan.FromMilliseconds(_random.Next(8)), _store.ProcessOf(1).Time);
            return await _store.ExecuteAsync(1, new MoveFileRequest(path, $"docs/target-{i}", null, FileTerms.None));
        })));
    }

    private void MakeOne()
    {
        var (value, session) = ($"{_random.Next()}", StoreKey.FromText($"key-{_random.Next(3) * 100}"));
        Action change = _random.Next(12) switch
        {
            0 => () => _store.Commit(Transaction.Of(PutOf(AnyKey, value, Expiry.After(TimeSpan.FromSeconds(_random.Next(1, 4)))))),
            1 => () => _store.Commit(Transaction.Of(Operation.Delete(StoreKey.FromText(AnyKey)))),
            2 => () => _store.Commit(Transaction.Of(Operation.Put(StoreKey.FromText(AnyKey), default, owner: _lease.Owner))),
            3 or 4 => () => _store.Execute(
                1, new OrderedRequest(new OrderedTransaction([OrderedStep.Put(session, default, PutOptions.CountNewLease, _session, 0)])), Sessions),
            5 => RenewLeases,
            6 => () => _store.Put(1, AnyPath, ClusterCalls.RandomBytes(_random.Next(10_000))),
            7 => () => _store.Execute(1, new PutFileRequest(AnyPath, BodyOf(6000), FileDescription.None, FileTerms.None with { Lease = _lease })),
            8 => () => TryExecute(new DeleteFileRequest(AnyPath, FileTerms.None)),
            9 => () => TryExecute(new UndeleteFileRequest(AnyPath, null, FileTerms.None)),
            10 => () => _store.World.RunFor(TimeSpan.FromSeconds(2)),
            _ => () => _store.Write(AnyKey, value),
        };
        change();
    }

    private static FileBody BodyOf(int bytes) => new(new MemoryStream(ClusterCalls.RandomBytes(bytes)));

    private void RenewLeases()
    {
        if (_lease != default)
        {
            _store.Execute(1, new RevokeLeaseRequest(_lease, default));
            _store.Execute(1, new RevokeLeaseRequest(_session, default), Sessions);
        }

        _lease = _store.Execute(1, new GrantLeaseRequest(TimeSpan.FromMinutes(10), default)).Value;
        var end = _random.Next(3) == 0 ? LeaseEnd.Delete : LeaseEnd.Release;
        _session = _store.Execute(1, new GrantLocalLeaseRequest(new LocalLease(LocalLease.Endless, end)), Sessions).Value;
    }

    private void TryExecute<T>(StoreRequest<T> request)
    {
        try
        {
            _store.Execute(1, request);
        }
        catch (StoreException refusal) when (!refusal.IsTransient)
        {
            // The file is missing, or is already there.
        }
    }
}
