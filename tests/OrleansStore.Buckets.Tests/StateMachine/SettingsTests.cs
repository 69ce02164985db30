using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.StateMachine;

/// <summary>The policy of a bucket and its members without records, in commands and snapshots.</summary>
[Trait("Category", "Unit")]
public sealed class SettingsTests
{
    // Epoch 5: one second to live, two minutes and 65,536 bytes of history.
    private const string SetPolicy = "0108 0100000000000000 0500000000000000 E803000000000000 C0D4010000000000 0000010000000000";

    // Witness 3, held 7, unfilled 4.
    private const string SetStateless = "0109 0100000000000000 0300000000000000 0700000000000000 0100 0400000000000000";

    [Theory]
    [InlineData(SetPolicy)]
    [InlineData(SetStateless)]
    public void Command_KeepsItsBytes_AndIsRefusedWhereCutShort(string hex)
    {
        var bytes = BytesOf(hex);

        Assert.Equal(bytes, CommandCodec.Encode(CommandCodec.Decode(bytes)));
        Assert.All(Enumerable.Range(1, bytes.Length - 1), length => Assert.Throws<CorruptionException>(() => CommandCodec.Decode(bytes.AsMemory(0, length))));
    }

    [Theory]
    [InlineData(false, 2, 1)]
    [InlineData(true, 3, 0)]
    public void Snapshot_HoldsTheSettings_AndSaysWhetherItIsHollow(bool isHollow, byte version, int records)
    {
        var state = BucketState.Create(BucketLimits.Default);
        state.Apply(CommandCodec.Encode(new RaiseFeatureLevelCommand(WallTime.Zero, FeatureLevels.Coordination)));
        Assert.Equal(1, Encode(state)[4]);
        state = isHollow ? state.ToLogOnly() : state;
        state.Apply(BytesOf(SetPolicy));
        state.Apply(BytesOf(SetStateless));
        state.Apply(CommandCodec.Encode(new BucketPolicy { Epoch = new Epoch(4) }.ToCommand(WallTime.Zero)));
        state.Apply(
            CommandCodec.Encode(new TransactionCommand(WallTime.Zero, default, Transaction.Of(Operation.Put(StoreKey.FromText("a"), "1"u8.ToArray())))));

        var decoder = new StateDecoder();
        decoder.Append(Encode(state));
        var restored = decoder.Complete();

        Assert.Equal((version, isHollow, records), (Encode(restored)[4], restored.IsHollow, restored.Records.Count));
        Assert.Equal(new BucketPolicy(new Epoch(5), TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(2), 65_536), restored.Policy);
        Assert.Equal("witness 3, held 7, unfilled [4]", restored.Stateless.ToString());
    }

    private static byte[] BytesOf(string hex) => Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));

    private static byte[] Encode(BucketState state)
    {
        var buffer = new byte[4096];
        return buffer[..new StateEncoder(state.TakeView()).Write(buffer)];
    }
}
