using System.Buffers.Binary;
using OrleansStore.Service.Replicas;
using OrleansStore.Service.Wire;

namespace OrleansStore.Datacenters.Uplinks;

/// <summary>Asks silos whether a folder has a predecessor. The call is its replica id (8 bytes), and the reply is 1 or 0.</summary>
internal static class FolderSurvey
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

    public static void Serve(BucketSilo local) => local.SiloCalls.Handle(SiloTopic.Predecessor, body =>
    {
        var folder = body.Length == sizeof(ulong)
            ? new ReplicaId(BinaryPrimitives.ReadUInt64LittleEndian(body.Span))
            : throw new StoreException(ErrorCode.BadRequest, "The request is not a replica id.");
        var known = local.Topology.Members.Current(new SiloId(folder.Datacenter));
        return Task.FromResult<byte[]>([Convert.ToByte(known != ReplicaId.None && known != folder)]);
    });

    /// <summary>Whether none of the given silos knows another folder of the same silo; null if that depends on one that does not answer.</summary>
    public static async Task<bool?> IsFirstAsync(BucketSilo local, ReplicaId folder, IEnumerable<SiloId> silos)
    {
        var body = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(body, folder.Value);
        bool? isFirst = true;
        foreach (var call in silos.Select(silo => local.SiloCalls.CallAsync(silo, SiloTopic.Predecessor, body, CallTimeout)).ToList())
        {
            isFirst &= await call is (var reply, null) ? reply.Span is [0] : null;
        }

        return isFirst;
    }
}
