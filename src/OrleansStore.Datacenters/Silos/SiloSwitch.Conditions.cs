using System.Buffers.Binary;
using System.Collections.Concurrent;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Silos;

/// <content>Tracks resource pressure. Other datacenters see the union of the conditions of all silos in this datacenter.</content>
public sealed partial class SiloSwitch
{
    // The condition that each silo last reported, and when. A silo that has recovered stops reporting, so its entry expires.
    private readonly ConcurrentDictionary<SiloName, (DatacenterCondition Condition, long At)> _conditions = new();
    private volatile DatacenterCondition _ownCondition;

    /// <inheritdoc/>
    public void ReportCondition(DatacenterCondition own)
    {
        if (_ownCondition != own)
        {
            _ownCondition = own;
            PublishCondition();
        }
    }

    /// <summary>Reports the datacenter's condition to the links if this silo holds them. Otherwise, sends this silo's condition to the holder.</summary>
    private void PublishCondition()
    {
        var own = _ownCondition;
        if (_held is { } held)
        {
            foreach (var (silo, heard) in _conditions)
            {
                if (_time.GetElapsedTime(heard.At) <= ReportPatience)
                {
                    own |= heard.Condition;
                }
                else
                {
                    _conditions.TryRemove(KeyValuePair.Create(silo, heard));
                }
            }

            held.Links.ReportCondition(own);
        }
        else if (own != DatacenterCondition.None && CurrentReport is { } present)
        {
            Span<byte> payload = stackalloc byte[sizeof(uint)];
            BinaryPrimitives.WriteUInt32LittleEndian(payload, (uint)own);
            TrySend(present.From, new SiloFrame(SiloFrameKind.Condition, LinkClass.Control, 0, DatacenterId.None, payload));
        }
    }

    private void OnCondition(SiloName from, ReadOnlySpan<byte> payload)
    {
        if (payload.Length < sizeof(uint))
        {
            throw new CorruptionException($"The resource report from silo {from} is too short: {payload.Length} bytes.");
        }

        _conditions[from] = ((DatacenterCondition)BinaryPrimitives.ReadUInt32LittleEndian(payload), _time.GetTimestamp());
        PublishCondition();
    }
}
