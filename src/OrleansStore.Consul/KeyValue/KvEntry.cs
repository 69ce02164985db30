using System.Text.Json.Serialization;
using OrleansStore.Consul.Sessions;

namespace OrleansStore.Consul.KeyValue;

/// <summary>A record as Consul shows it. An empty value is null, and <c>Session</c> is absent unless a session holds the key.</summary>
internal sealed record KvEntry(
    ulong LockIndex,
    string Key,
    ulong Flags,
    ReadOnlyMemory<byte>? Value,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Session,
    ulong CreateIndex,
    ulong ModifyIndex)
{
    public static KvEntry Of(StoreRecord record) => new(
        record.LockIndex,
        record.Key.GetText(),
        record.WideFlags,
        record.Value.IsEmpty ? default(ReadOnlyMemory<byte>?) : record.Value,
        SessionIds.HolderOf(record),
        record.CreateRevision.Value,
        record.ModifyRevision.Value);

    public static KvEntry Missing(string key) => new(0, key, 0, null, null, 0, 0);
}
