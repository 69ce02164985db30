using System.Buffers;
using OrleansStore.Placement;
using OrleansStore.Service.Tests.Routing;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>What a datacenter answers when another one asks what its replicas hold.</summary>
[Trait("Category", "Unit")]
public sealed class PositionAnswerTests
{
    // Others drop their copy of a bucket that all call settled. What was seen a moment ago is shared among those who ask, but it was seen in the topology of
    // that moment.
    [Fact]
    public void Answer_DescribesTheTopologyThatItNames_RightAfterAChange()
    {
        var time = new VirtualTime();
        time.Run(async () =>
        {
            var lone = await LoneSilo.StartAsync(time);
            Assert.Empty((await AskAsync(lone, 1)).Positions);

            // A folder that did not found a keyspace lists all its buckets.
            var next = LoneSilo.Placement.Topology.AddKeyspace("new", new BucketCount(2), static datacenter =>
                ReplicaId.Create(datacenter.Value, datacenter == LoneSilo.Here ? 7UL : 1));
            lone.Silo.ChangeTopology(PlacementMap.Create(next));
            var answer = await AskAsync(lone, 2);

            Assert.Equal(next.Epoch, answer.Epoch);
            Assert.Equal([(next.LastKeyspace, false), (next.LastKeyspace, false)],
                answer.Positions.Select(position => (position.Bucket.Keyspace, position.Votes)));
        });
    }

    [Fact]
    public void Answer_IsMadeAnew_WhenTheTopologyChangesWhileItIsMade()
    {
        var time = new VirtualTime();
        time.Run(async () =>
        {
            var lone = await LoneSilo.StartAsync(time);
            var next = PlacementMap.Create(LoneSilo.Placement.Topology.Renew());
            lone.ListReplicas = silo =>
            {
                silo.ChangeTopology(next);
                return silo.ListReplicas();
            };

            Assert.Equal(next.Topology.Epoch, (await AskAsync(lone, 1)).Epoch);
        });
    }

    [Fact]
    public void Answer_KeepsItsEpoch_WhenTheTopologyChangesBeforeItIsSent()
    {
        var time = new VirtualTime();
        time.Run(async () =>
        {
            var lone = await LoneSilo.StartAsync(time);
            var made = await AskAsync(lone, 1);
            lone.Silo.ChangeTopology(PlacementMap.Create(LoneSilo.Placement.Topology.Renew()));

            lone.Silo.Messenger.TrySendPositions(LoneSilo.There, made);

            Assert.Equal(LoneSilo.Placement.Topology.Epoch, PositionsCodec.Decode(lone.Sent[^1]).Epoch);
        });
    }

    // Another silo of the datacenter still goes by the topology in which the third datacenter is wanted, too.
    [Theory]
    [InlineData(0b111, false)]
    [InlineData(0b011, true)]
    public void Bucket_IsSettled_OnlyWithoutVotersThatAreToLeave(ulong voters, bool isSettled)
    {
        var time = new VirtualTime();
        time.Run(async () =>
        {
            var lone = await LoneSilo.StartAsync(time);
            var next = LoneSilo.Placement.Topology.AddKeyspace("new", new BucketCount(1), LoneSilo.IdOf,
                layout: new KeyspaceLayout([LoneSilo.Here, LoneSilo.There], [], DatacenterId.None));
            lone.ListReplicas = silo => silo.ListReplicas().Select(replica => replica with { IsSettled = true, Voters = voters });
            lone.Silo.ChangeTopology(PlacementMap.Create(next));

            Assert.Equal(isSettled, (await AskAsync(lone, 1)).Positions.Single(position => position.Bucket.Keyspace == next.LastKeyspace).IsSettled);
        });
    }

    private static async Task<PositionsPart> AskAsync(LoneSilo lone, ulong id)
    {
        var question = new ArrayBufferWriter<byte>();
        PositionsCodec.EncodeQuestion(LoneSilo.Placement.Topology.Epoch, id, question);
        lone.Sent.Clear();
        lone.Receive(question.WrittenSpan.ToArray());
        await lone.UntilAsync(() => lone.Sent.Exists(IsAnswer));
        return PositionsCodec.Decode(lone.Sent.Single(IsAnswer));

        static bool IsAnswer(byte[] payload) => PayloadHeader.Read(payload).Kind == WireKind.Positions;
    }
}
