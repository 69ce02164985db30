using System.Buffers.Binary;
using System.Collections.Concurrent;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Service.Peers;

namespace OrleansStore.Datacenters.Silos;

/// <content>Tracks the feature levels of the silos. During a rolling upgrade, the datacenter supports the lowest of them.</content>
public sealed partial class SiloSwitch
{
    // The highest data feature level that each other silo reported to support, and when.
    private readonly ConcurrentDictionary<SiloName, (ushort Level, long At)> _supports = new();

    // 1 if another silo has requested a feature level upgrade that this silo has not handled yet.
    private int _isUpgradeRequested;

    /// <summary>The highest data feature level that this silo's program supports.</summary>
    internal ushort Supported { get; init; } = FeatureLevels.Supported;

    /// <summary>
    /// Returns the highest feature level that all silos support, or 0 if a silo has not reported recently. Valid only if this silo holds the links.
    /// </summary>
    internal ushort FindCommonSupport()
    {
        var common = Supported;
        foreach (var silo in _cluster.Members)
        {
            if (silo != _cluster.Self)
            {
                common = Math.Min(
                    common, _supports.TryGetValue(silo, out var heard) && _time.GetElapsedTime(heard.At) <= ReportPatience ? heard.Level : (ushort)0);
            }
        }

        return common;
    }

    /// <summary>Asks the silo that holds the links to raise the feature level.</summary>
    internal void AskForRise()
    {
        if (CurrentReport is { } present)
        {
            TrySend(present.From, new SiloFrame(SiloFrameKind.Rise, LinkClass.Control, 0, DatacenterId.None, []));
        }
    }

    /// <summary>Returns whether another silo has requested a feature level upgrade since the last call.</summary>
    internal bool TakeAskedForRise() => Interlocked.Exchange(ref _isUpgradeRequested, 0) == 1;

    /// <summary>Sends this silo's supported feature level to the silo that holds the links.</summary>
    private void PublishSupport()
    {
        if (_held is null && CurrentReport is { } present)
        {
            Span<byte> payload = stackalloc byte[sizeof(ushort)];
            BinaryPrimitives.WriteUInt16LittleEndian(payload, Supported);
            TrySend(present.From, new SiloFrame(SiloFrameKind.Support, LinkClass.Control, 0, DatacenterId.None, payload));
        }
    }

    private void OnSupport(SiloName from, ReadOnlySpan<byte> payload)
    {
        if (payload.Length < sizeof(ushort))
        {
            throw new CorruptionException($"The feature level report from silo {from} is too short: {payload.Length} bytes.");
        }

        _supports[from] = (BinaryPrimitives.ReadUInt16LittleEndian(payload), _time.GetTimestamp());
    }
}
