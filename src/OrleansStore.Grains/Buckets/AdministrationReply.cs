using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansStore.Service.Engine;

namespace OrleansStore.Grains.Buckets;

/// <summary>The result of an administration call to a bucket grain: the status of the replica, or the error. Orleans cannot serialize the exception.</summary>
internal sealed partial record AdministrationReply(BucketDetails? Details, ErrorCode Code = default, string Message = "", bool IsTransient = false)
{
    /// <summary>Returns the status in an encoded reply.</summary>
    /// <exception cref="StoreException">The reply holds an error.</exception>
    public static BucketDetails Decode(byte[] bytes)
    {
        var reply = JsonSerializer.Deserialize(bytes, Json.Default.AdministrationReply)!;
        return reply.Details ?? throw new StoreException(reply.Code, reply.Message, reply.IsTransient);
    }

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, Json.Default.AdministrationReply);

    [JsonSerializable(typeof(AdministrationReply))]
    private sealed partial class Json : JsonSerializerContext;
}
