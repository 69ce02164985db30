using Microsoft.AspNetCore.Http.Features;
using OrleansStore.Etcd.Calls;
using OrleansStore.Service.Fronts;

namespace OrleansStore.Etcd.KeyValues;

/// <summary>Lets the serializable reads of a connection see its earlier writes. Safe for concurrent use.</summary>
/// <remarks>
/// A member of etcd applies a write before it acknowledges it, and clients rely on that. Our follower passes on the leader's reply, and applies the write
/// later. The revision is kept for each connection, so that the reads of other clients stay local.
/// </remarks>
internal sealed class OwnWrites
{
    private readonly Lock _lock = new();
    private Revision _last;

    public static OwnWrites Of(EtcdCall call) => call.Http.Features.GetRequiredFeature<OwnWrites>();

    public void Add(Revision revision)
    {
        lock (_lock)
        {
            _last = revision > _last ? revision : _last;
        }
    }

    /// <summary>Returns the consistency of a serializable read. A member that is cut off serves the records that it has.</summary>
    public async ValueTask<ReadConsistency> ChooseConsistencyAsync(EtcdCall call)
    {
        Revision last;
        lock (_lock)
        {
            last = _last;
        }

        var isBehind = last != Revision.None && await call.ReadRevisionAsync(ReadConsistency.Eventual) < last;
        return isBehind && !await FrontKeyspace.LacksLeaderAsync(call.Store, call.Context, call.Ended)
            ? ReadConsistency.Linearizable
            : ReadConsistency.Eventual;
    }
}
