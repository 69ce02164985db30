using System.Text.Json.Serialization;

namespace OrleansStore.Cli.Mirror.Sources;

/// <summary>The messages of etcd's JSON gateway that the mirror uses. The gateway omits default values, and sends 64-bit numbers as strings.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.WriteAsString)]
[JsonSerializable(typeof(EtcdRange))]
[JsonSerializable(typeof(EtcdPage))]
[JsonSerializable(typeof(EtcdWatch))]
[JsonSerializable(typeof(EtcdWatchLine))]
[JsonSerializable(typeof(EtcdLease))]
[JsonSerializable(typeof(EtcdLeaseTimes))]
[JsonSerializable(typeof(EtcdLogin))]
[JsonSerializable(typeof(EtcdToken))]
internal sealed partial class EtcdJson : JsonSerializerContext;

internal sealed record EtcdHeader(ulong ClusterId, ulong Revision);

internal sealed record EtcdRecord(byte[]? Key, byte[]? Value, ulong ModRevision, long Lease);

internal sealed record EtcdRange(byte[] Key, byte[] RangeEnd, int Limit, ulong Revision);

internal sealed record EtcdPage(EtcdHeader? Header, List<EtcdRecord>? Kvs, bool More);

internal sealed record EtcdWatch(EtcdWatchRange CreateRequest);

internal sealed record EtcdWatchRange(byte[] Key, byte[] RangeEnd, ulong StartRevision);

internal sealed record EtcdWatchLine(EtcdWatchResult? Result, EtcdError? Error);

internal sealed record EtcdWatchResult(EtcdHeader? Header, bool Created, bool Canceled, ulong CompactRevision, string? CancelReason, List<EtcdEvent>? Events);

internal sealed record EtcdEvent(string? Type, EtcdRecord? Kv);

internal sealed record EtcdError(string? Message);

internal sealed record EtcdLease([property: JsonPropertyName("ID")] long Id);

internal sealed record EtcdLeaseTimes([property: JsonPropertyName("grantedTTL")] long GrantedSeconds);

internal sealed record EtcdLogin(string Name, string Password);

internal sealed record EtcdToken(string? Token);
