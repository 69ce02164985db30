using System.Text;
using Microsoft.AspNetCore.Http;
using OrleansStore.Consul.Calls;

namespace OrleansStore.Consul.KeyValue;

/// <summary>Serves <c>/v1/kv</c>.</summary>
internal static class KvHandler
{
    public static Task GetAsync(ConsulCall call)
    {
        var key = call.ReadArgumentBytes();
        return call.Query.Has("keys") ? ListKeysAsync(call, key)
            : call.Query.Has("recurse") ? ListEntriesAsync(call, key)
            : key.Length > 0 ? GetOneAsync(call, new StoreKey(NamespaceId.Default, key))
            : throw ConsulException.BadRequest("Missing key name");
    }

    public static async Task PutAsync(ConsulCall call)
    {
        var query = call.Query;
        var verb = SelectOne(query, ConsulQuery.Guards) switch
        {
            "cas" => KvOperation.CompareAndSet,
            "acquire" => KvOperation.Lock,
            "release" => KvOperation.Unlock,
            _ => KvOperation.Set,
        };
        await WriteAsync(call, new KvOperation(verb, call.ReadArgumentBytes())
        {
            Flags = query.Number("flags") ?? 0,
            Index = query.Number("cas") ?? 0,
            Session = query.Text("acquire") ?? query.Text("release"),
            Value = await call.ReadBodyAsync(),
        });
    }

    public static Task DeleteAsync(ConsulCall call)
    {
        var verb = SelectOne(call.Query, "cas", "recurse") switch
        {
            "cas" => KvOperation.CompareAndDelete,
            "recurse" => KvOperation.DeleteTree,
            _ => KvOperation.Delete,
        };
        return WriteAsync(call, new KvOperation(verb, call.ReadArgumentBytes()) { Index = call.Query.Number("cas") ?? 0 });
    }

    private static string? SelectOne(ConsulQuery query, params string[] names) => Array.FindAll(names, query.Has) switch
    {
        [] => null,
        [var name] => name,
        var several => throw ConsulException.BadRequest($"Conflicting flags: {string.Join(", ", several)}"),
    };

    private static async Task WriteAsync(ConsulCall call, KvOperation operation)
    {
        var isRelease = operation.Session is not null && call.Query.Has("release") && operation.Value.Length <= StoreLimits.MaxLockValueBytes;
        var step = (await TransactionHandler.CommitAsync(call, [operation.ToStep()], isWrite: true, isRelease)).Ordered!.Steps[0];
        await call.SendJsonAsync(operation.LacksSession(step) ? throw ConsulException.Failed(operation.Explain(step)) : !step.IsFailure);
    }

    private static async Task GetOneAsync(ConsulCall call, StoreKey key)
    {
        if (await call.ReadKeyAsync(key) is not { } record)
        {
            await call.SendEmptyAsync(StatusCodes.Status404NotFound);
            return;
        }

        await call.HoldAsync([record], () => call.Query.Has("raw")
            ? Answers.SendBytesAsync(call.Exchange, StatusCodes.Status200OK, record.Value)
            : call.SendJsonAsync(new[] { KvEntry.Of(record) }));
    }

    private static async Task ListEntriesAsync(ConsulCall call, byte[] prefix)
    {
        var records = await call.ReadRangeAsync(KeyRange.Of(NamespaceId.Default, prefix), includeValues: true);
        await (records.IsEmpty
            ? call.SendEmptyAsync(StatusCodes.Status404NotFound)
            : call.HoldAsync(records, () => call.SendJsonAsync(records.Select(KvEntry.Of))));
    }

    private static async Task ListKeysAsync(ConsulCall call, byte[] prefix)
    {
        // Consul still accepts its early misspelling.
        var separator = Encoding.UTF8.GetBytes(call.Query.Text("separator") ?? call.Query.Text("seperator") ?? "");
        var records = await call.ReadRangeAsync(KeyRange.Of(NamespaceId.Default, prefix), includeValues: false);
        await (records.IsEmpty && prefix.Length > 0
            ? call.SendEmptyAsync(StatusCodes.Status404NotFound)
            : call.HoldAsync(records, () => call.SendJsonAsync(records.Select(record => Shorten(record.Key, prefix.Length, separator)).Distinct())));
    }

    // Cuts a key after the first separator that follows the prefix.
    private static string Shorten(StoreKey key, int prefixLength, byte[] separator) =>
        separator.Length > 0 && key.Bytes.Span[prefixLength..].IndexOf(separator) is >= 0 and var at
            ? Encoding.UTF8.GetString(key.Bytes.Span[..(prefixLength + at + separator.Length)])
            : key.GetText();
}
