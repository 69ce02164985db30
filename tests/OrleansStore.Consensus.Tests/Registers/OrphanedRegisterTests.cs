using OrleansStore.Consensus.Registers;

namespace OrleansStore.Consensus.Tests.Registers;

/// <summary>A register whose acceptors have lost their majority.</summary>
[Trait("Category", "Unit")]
public sealed class OrphanedRegisterTests
{
    // Three lost acceptors have chosen a value that nobody else has accepted. The heirs may choose another one meanwhile.
    [Fact]
    public void LateMessage_CompletesNoMajorityOfTheLost_OnceTheHeirsWereSeen()
    {
        var founding = new RegisterState(new Epoch(1), new RegisterValue([Id(1, 1), Id(2, 1), Id(3, 1), Id(4, 1), Id(5, 1)], "old"u8.ToArray()));
        var ballot = new Ballot(1, Id(1, 1));
        var accepted = founding with { Promised = ballot, AcceptedAt = ballot, Accepted = new RegisterValue(founding.Value.Acceptors, "lost"u8.ToArray()) };
        var register = new EpochRegister(Id(5, 1), founding with { Promised = new Ballot(2, Id(5, 1)) }, RegisterWorld.Patience, new SplitMix64(1));
        register.Hear(Id(1, 1), accepted);
        register.Hear(Id(2, 1), accepted);

        // That the fourth is lost, too, is not known here yet. Then a link drops.
        register.SeeAll([Id(1, 2), Id(2, 2), Id(3, 2), Id(4, 1), Id(5, 1)]);
        Assert.True(register.IsOrphaned);
        register.SeeAll([]);
        register.Hear(Id(4, 1), accepted);

        Assert.Equal(founding.Epoch, register.State.Epoch);
    }

    private static ReplicaId Id(ushort datacenter, ulong incarnation) => ReplicaId.Create(datacenter, incarnation);
}
