using System.Text;
using System.Text.Json;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service;
using OrleansStore.Service.Pipeline;
using OrleansStore.Service.Requests;

namespace OrleansStore.Embedded.Tests.Costs;

/// <summary>One caller of a <see cref="DistantStore"/>, with keys of its own. Each of its calls throws if the store refuses it.</summary>
internal sealed class Caller(VirtualCluster cluster, int datacenter, Fronts fronts, string name)
{
    private readonly TaskCompletionSource _released = new();

    public string Name => name;

    public int Datacenter => datacenter;

    public Fronts Fronts => fronts;

    public TimeProvider Time => cluster.ProcessOf(datacenter).Time;

    public byte[] Prefix => Encoding.UTF8.GetBytes($"{name}/");

    public bool IsPrepared { get; private set; }

    public TimeSpan Started { get; private set; }

    public StoreKey Key(int number = 0) => StoreKey.FromText($"{name}/{number}");

    /// <summary>Ends the preparation. The measured time begins when the task completes.</summary>
    public Task StartAsync()
    {
        IsPrepared = true;
        return _released.Task;
    }

    public void Release()
    {
        Started = cluster.Now;
        _released.SetResult();
    }

    public async Task<T> MeasureAsync<T>(StoreRequest<T> request, string? keyspace = null)
    {
        await StartAsync();
        return await ExecuteAsync(request, keyspace);
    }

    public async Task<T> ExecuteAsync<T>(StoreRequest<T> request, string? keyspace = null)
    {
        var store = keyspace is null ? cluster[datacenter].Store : await cluster[datacenter].Store.OpenKeyspaceAsync(keyspace, CancellationToken.None);
        var result = await store.ExecuteAsync(request, VirtualCluster.Context(TimeSpan.FromSeconds(5)), CancellationToken.None);
        var status = result switch
        {
            StoreReply<WriteResult> write => $"{write.Result.Status}",
            ReadStatus read => $"{read}",
            _ => typeof(T).GetProperty("Status")?.GetValue(result)?.ToString() ?? request.StatusOf(result),
        };
        Assert.True(status is "Applied" or "Found" or "Ok" or "Completed" or "Changed" or "NeverApplied", $"{request.GetType().Name} ended as {status}.");
        return result;
    }

    public Task CommitAsync(Transaction transaction) => ExecuteAsync(new CommitRequest(transaction, default));

    /// <summary>Puts the records from <c>prefix/0</c> on in one batch.</summary>
    public async Task FillAsync(string prefix, int count, string text = "value")
    {
        var puts = Enumerable.Range(0, count).Select(i => new { key = $"{prefix}/{i}", text });
        Assert.DoesNotContain("\"code\"", await fronts.PostAsync("/v1/batch/put", JsonSerializer.Serialize(new { puts })), StringComparison.Ordinal);
    }

    public async Task<LockToken> LockAsync(StoreKey lockName) => (await ExecuteAsync(LockOf(lockName))).Value;

    public AcquireLockRequest LockOf(StoreKey lockName, string keyspace = "default") =>
        new(keyspace, lockName, TimeSpan.FromHours(1), NewIdentity(lockName.GetText()), Time);

    public async Task<LeaseId> GrantAsync(int number = 0) => (await ExecuteAsync(GrantOf(number))).Value;

    public GrantLeaseRequest GrantOf(int number) => new(TimeSpan.FromHours(1), NewIdentity($"lease{number}"));

    // Without an id, a lease would get a random bucket, and runs would differ.
    private RequestIdentity NewIdentity(string subject) => new(RequestId.ForKey($"{name}-{subject}"));
}
