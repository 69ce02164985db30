using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.StateMachine;

/// <summary>Transactions that a router has planned for a request.</summary>
[Trait("Category", "Unit")]
public sealed class IntentTests
{
    public static TheoryData<RequestIdentity> Identities => [Make.InSession(1, 3, 2), Make.WithKey("k")];

    [Theory, MemberData(nameof(Identities))]
    public void FirstAppliedPlan_DecidesTheRequest_AlsoAfterASnapshot(RequestIdentity identity)
    {
        var state = BucketState.Create(BucketLimits.Default);
        var note = Enumerable.Repeat((byte)254, Intent.MaxNoteBytes).ToArray();
        Assert.Equal(WriteStatus.PreconditionFailed, state.Write(0, Plan("0", content: 7, [0], Guard.Exists(Make.Key("a"))), identity).Status);

        var first = state.Write(1, Plan("1", content: 7, note), identity);

        state = Make.Decode(Make.Encode(state.TakeView()));
        Assert.Equal(note, first.Note);
        Assert.Equal(first, state.Write(2, Plan("2", content: 7, [2]), identity));
        Assert.Equal(WriteStatus.IdempotencyMismatch, state.Write(3, Plan("1", content: 8, note), identity).Status);
        Assert.Equal("1", state.ValueOf("a"));
    }

    [Fact]
    public void Purpose_HasAStableEncoding()
    {
        var plain = Transaction.Of(Operation.Delete(Make.Key("a")));

        var bytes = TransactionCodec.Encode(plain.WithPurpose(new Intent(0x0201, [9]), drains: true));

        Assert.Equal("FA010200000000000000000000000000000100000009F9" + Convert.ToHexString(TransactionCodec.Encode(plain)), Convert.ToHexString(bytes));
    }

    [Fact]
    public void Decoder_ReturnsWhatWasEncoded_AndRefusesEveryTruncation()
    {
        var random = new SplitMix64(1);
        for (var round = 0; round < 50; round++)
        {
            var note = Enumerable.Range(0, random.Next(40)).Select(_ => (byte)(245 + random.Next(11))).ToArray();
            var intent = random.Next(4) == 0 ? null : new Intent(new UInt128(random.NextUInt64(), random.NextUInt64()), note);
            var tickets = random.Next(2) == 0 ? null : note;
            var bytes = TransactionCodec.Encode(Plan("1", content: 0, []).WithTickets(tickets).WithPurpose(intent, drains: random.Next(2) == 0));

            Assert.Equal(bytes, TransactionCodec.Encode(TransactionCodec.Decode(bytes)));
            Assert.All(Enumerable.Range(0, bytes.Length), end => Assert.Throws<CorruptionException>(() => TransactionCodec.Decode(bytes.AsMemory(0, end))));
        }
    }

    private static Transaction Plan(string value, UInt128 content, byte[] note, params Guard[] guards) =>
        Transaction.Of(Operation.Put(Make.Key("a"), Make.Key(value).Bytes), guards).WithPurpose(new Intent(content, note), drains: false);
}
