using OrleansStore.Service.Availability;
using OrleansStore.Service.Replicas.Messaging;
using OrleansStore.Service.Replicas.Resources;
using OrleansStore.Service.Wire;
using OrleansStore.Service.Work;

namespace OrleansStore.Service.Replicas.Positions;

/// <summary>Answers the position queries of other datacenters. Safe for concurrent use.</summary>
internal sealed class PositionResponder(LocalPositions positions, PeerMessenger messenger, SiloStorage storage, WorkGroup work)
{
    /// <summary>Whether this datacenter is about to stop. It then reports no positions, so that no other one relies on it.</summary>
    public bool IsLeaving { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether this datacenter may be about to give up its data. It then reports no positions either.</summary>
    public bool IsWithdrawing { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether other silos may count on the local replicas.</summary>
    public bool IsDependable => !IsLeaving && !IsWithdrawing && storage is { IsOpen: true, Failure: null };

    /// <param name="to">The datacenter that sent the query.</param>
    /// <param name="id">The correlation id of the query.</param>
    /// <param name="isForCut">Whether a backup asks. Other queries may get positions that were read shortly before.</param>
    public void Respond(DatacenterId to, ulong id, bool isForCut) => work.Run("position-report", async () =>
    {
        if (!IsDependable)
        {
            RespondUnknown(to, id);
            return;
        }

        PositionReport report;
        try
        {
            report = await (isForCut ? positions.ReadForCutAsync() : positions.GetRecentAsync());
        }
        catch (Exception reason) when (SiloStorage.IsTransient(reason))
        {
            RespondUnknown(to, id);
            return;
        }

        // If a part is lost, the requester times out and asks again.
        var parts = report.Positions.Chunk(PositionsCodec.MaxPositions).DefaultIfEmpty([]).ToArray();
        for (var i = 0; i < parts.Length; i++)
        {
            messenger.TrySendPositions(to, new PositionsPart(id, parts.Length, i, report.IsJoining, [.. parts[i]]) { Epoch = report.Epoch });
        }
    });

    public void RespondUnknown(DatacenterId to, ulong id) => messenger.TrySendPositions(to, PositionsPart.Unknown(id));
}
