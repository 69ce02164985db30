using System.Buffers;
using OrleansStore.Placement;
using OrleansStore.Service.Tests.Routing;
using OrleansStore.Service.Wire;

namespace OrleansStore.Service.Tests.Replicas;

/// <summary>What a datacenter answers when another one asks what its replicas hold.</summary>
[Trait("Category", "Unit")]
public sealed class PositionAnswerTests
{
    // Others drop their copy of a bucket that all call settled. What was seen a moment ago is shared among those who ask, but it was seen in the topology of that moment.
    [Fact]
    public void Answer_DescribesTheTopologyThatItNames_RightAfterAChange()
    {
        var time = new VirtualTime();
        time.Run(async () =>
        {
            var lone = await LoneSilo.StartAsync(time);
            Assert.Empty((await AskAsync(lone, 1)).Positions);

            // A folder that did not found a keyspace lists all its buckets.
            var next = LoneSilo.Placement.Topology.AddKeyspace("new", new BucketCount(2), static datacenter => ReplicaId.Create(datacenter.Value, datacenter == LoneSilo.Here ? 7UL : 1));
            lone.Silo.ChangeTopology(PlacementMap.Create(next));
            var answer = await AskAsync(lone, 2);

            Assert.Equal(next.Epoch, answer.Epoch);
            Assert.Equal([(next.LastKeyspace, false), (next.LastKeyspace, false)], answer.Positions.Select(position => (position.Bucket.Keyspace, position.Votes)));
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
