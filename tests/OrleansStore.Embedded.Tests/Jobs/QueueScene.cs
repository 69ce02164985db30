using System.Text;
using OrleansStore.Contract.Jobs;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Requests.Jobs;

namespace OrleansStore.Embedded.Tests.Jobs;

/// <summary>One queue in a store of three datacenters, which is called with the bodies of the HTTP API.</summary>
internal sealed class QueueScene(ClusterSettings settings) : IDisposable
{
    public const string Name = "mails";

    public VirtualCluster Store { get; } = new(settings);

    public string? Keyspace { get; set; }

    public void Dispose() => Store.Dispose();

    public async Task<object> CallAsync(QueueAction action, string body, int through, string? key = null, string queue = Name)
    {
        var parsed = QueueCall.BodyTypeOf(action) == typeof(QueueQuery) ? new QueueQuery() : QueueCall.ReadBody(action, Encoding.UTF8.GetBytes(body));
        var call = new QueueCall(action, queue, parsed, action is QueueAction.PutSchedule or QueueAction.DeleteSchedule ? "tick" : "");
        return await Store.ExecuteAsync(through, QueueRequests.Of(call, key is null ? default : new(RequestId.ForKey(key))), Keyspace);
    }

    public T Call<T>(QueueAction action, string body = "", int through = 1, string? key = null, string queue = Name) =>
        (T)Store.Run(through, () => CallAsync(action, body, through, key, queue));

    /// <summary>Returns the answer as JSON, or the code of the error.</summary>
    public string Try(QueueAction action, string body, int through, string? key = null, string queue = Name)
    {
        try
        {
            return Encoding.UTF8.GetString(QueueJson.Write(Call<object>(action, body, through, key, queue)));
        }
        catch (StoreException error)
        {
            return $"{error.Code}";
        }
    }

    public void Enqueue(string members = "") => Call<EnqueueAnswer>(QueueAction.Enqueue, $$"""{"value":1{{members}}}""");

    public IReadOnlyList<ClaimedJob> Claim(string body = "", int through = 1, string? key = null) =>
        Call<ClaimAnswer>(QueueAction.Claim, body, through, key).Jobs;

    public QueueAnswer Count(int through = 1) => Call<QueueAnswer>(QueueAction.Count, through: through);

    /// <summary>Lists the keys and values of all records.</summary>
    public List<string> Dump() =>
        Store.ListAll(NamespaceId.Default, Keyspace ?? "default").ConvertAll(static record => $"{record.Key.GetText()} {record.GetText()}");
}
