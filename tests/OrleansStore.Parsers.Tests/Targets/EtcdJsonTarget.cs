using System.Text.Json;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using OrleansStore.Etcd.Gateway;
using OrleansStore.Etcd.Protocol;

namespace OrleansStore.Parsers.Tests.Targets;

/// <summary>The first byte selects a stream of watch requests (w) or a transaction, which can hold every request for keys. The rest is the body.</summary>
internal sealed class EtcdJsonTarget : FuzzTarget
{
    protected override byte[][] CreateSeeds() => Utf8(
        """t{"compare":[{"key":"YQ==","target":"MOD","result":1,"mod_revision":"7"}],"success":[{"requestPut":{"key":"YQ==","lease":-1,"prev_kv":true}}]}""",
        """t{"failure":[{"request_txn":{"success":[{"request_range":{"k\u0065y":"Y\u0051==","limit":null}},{"request_delete_range":{}}]}}],"x":[1.5]}""",
        """w{"create_request":{"key":"YQ==","filters":["NOPUT",1]}} {"cancel_request":{"watch_id":"1"}}{"progress_request":{}} """);

    protected override async Task ParseAsync(byte[] input)
    {
        var http = new DefaultHttpContext();
        http.Request.Body = new MemoryStream([.. input.Skip(1)]);
        if (input is not [(byte)'w', ..])
        {
            await using var writer = new Utf8JsonWriter(Stream.Null);
            MessageJson.Write(writer, JsonExchange.Parse<TxnRequest>(new(input.Skip(1).ToArray())));
            return;
        }

        await foreach (var request in JsonExchange.ReadAllAsync<Etcd.Protocol.WatchRequest>(http))
        {
            _ = request.CalculateSize();
        }
    }

    protected override bool IsRefusal(Exception failure) => failure is RpcException { StatusCode: StatusCode.InvalidArgument };
}
