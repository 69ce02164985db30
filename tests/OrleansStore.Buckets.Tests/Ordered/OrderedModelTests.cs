using OrleansStore.Buckets.Commands;
using OrleansStore.Buckets.History;
using OrleansStore.Buckets.StateMachine;

namespace OrleansStore.Buckets.Tests.Ordered;

[Trait("Category", "Property")]
public sealed class OrderedModelTests
{
    [Fact]
    public void State_EqualsTheReference_ThroughRetriesAndSnapshots()
    {
        Dictionary<StepOutcome, int> outcomes = [];
        Seeds.ForEach(60, seed => RunAgainstReference(seed, outcomes));

        // The comparison proves little unless every outcome comes up often. A directed test covers the limits.
        Assert.All(Enum.GetValues<StepOutcome>().Except([StepOutcome.TooLarge]), outcome => Assert.InRange(outcomes.GetValueOrDefault(outcome), 30, 99_999));
    }

    [Fact]
    public void Codec_HasOneEncodingForEachTransaction_AndRefusesDamage() => Seeds.ForEach(400, static seed =>
    {
        var random = new TestRandom(seed);
        var bytes = Make.Command(0, new Transaction(new OrderedGenerator(random) { Revision = 20 }.Next()));
        Assert.Equal(bytes, CommandCodec.Encode(CommandCodec.Decode(bytes)));
        Assert.Throws<CorruptionException>(() => CommandCodec.Decode(bytes.AsMemory(0, 1 + random.Below(bytes.Length - 1))));
        for (var i = 0; i < 5; i++)
        {
            var damaged = bytes.ToArray();
            damaged[random.Below(damaged.Length)] ^= (byte)(1 << random.Below(8));
            var failure = Record.Exception(() => Assert.Equal(damaged, CommandCodec.Encode(CommandCodec.Decode(damaged))));
            Assert.True(failure is null or CorruptionException or UnknownCommandException, failure?.ToString());
        }
    });

    private static void RunAgainstReference(ulong seed, Dictionary<StepOutcome, int> outcomes)
    {
        var random = new TestRandom(seed);
        var (state, reference, generator) = (OrderedTransactionTests.Create(), new OrderedReference(), new OrderedGenerator(random));
        var first = new OrderedTransaction([OrderedStep.Put(Make.Key("c"), default)]);
        var watched = new SortedDictionary<StoreKey, string>();
        List<(Transaction Transaction, RequestIdentity Id, string Answer)> sent = [];
        for (var i = 0; i < 120; i++)
        {
            var (transaction, id) = (new Transaction(i == 0 ? first : generator.Next()), Make.InSession(1, (ulong)i + 1));
            var expected = reference.Run(transaction.Ordered!);
            var applied = state.Apply(Make.Command(i, transaction, id));
            Assert.Equal(OrderedText.Of(expected), OrderedText.Of(applied.Write!));
            Assert.Equal(expected.Ordered!.CompactionMark, applied.Write!.Ordered!.CompactionMark);
            Follow(applied.Events.Span, watched);
            Assert.Equal(reference.Current.Values.Select(OrderedText.Of), watched.Values);
            var stored = state.Records.After(null).Where(static record => record.Namespace != NamespaceId.System);
            Assert.Equal(watched.Values, stored.Select(static record => OrderedText.Of(record.ToRecord())));
            Count(applied.Write.Ordered.Steps, outcomes);

            sent.Add((transaction, id, OrderedText.Of(expected)));
            var retry = random.Pick(sent);
            Assert.Equal(retry.Answer, OrderedText.Of(state.Write(i, retry.Transaction, retry.Id)));
            Assert.Equal(reference.Revision, state.Revision.Value);

            GrantSometimes(random, state, reference, at: i);
            state = random.Chance(10) ? Make.Decode(Make.Encode(state.TakeView())) : state;
            generator.Revision = (long)state.Revision.Value;
        }
    }

    private static void GrantSometimes(TestRandom random, BucketState state, OrderedReference reference, long at)
    {
        var (lease, end) = (random.Pick(OrderedGenerator.Leases), random.Chance(50) ? LeaseEnd.Delete : LeaseEnd.Release);
        if (random.Chance(50) && reference.Leases.TryAdd(lease, end))
        {
            state.Write(at, Transaction.Of(new LocalLease(TimeSpan.FromMinutes(1), end).Grant(lease, random.Next())));
        }
    }

    /// <summary>Updates a copy of the records from events, as a watcher does, and checks their previous records.</summary>
    private static void Follow(ReadOnlySpan<ChangeEvent> events, SortedDictionary<StoreKey, string> watched)
    {
        foreach (var change in events)
        {
            if (change.Record.Namespace != NamespaceId.System)
            {
                watched.Remove(change.StoreKey, out var previous);
                Assert.Equal(previous, change.Previous.IsValid ? OrderedText.Of(change.Previous.ToRecord()) : null);
                if (change.Kind == ChangeKind.Put)
                {
                    watched[change.StoreKey] = OrderedText.Of(change.Record.ToRecord());
                }
            }
        }
    }

    private static void Count(IEnumerable<OrderedStepResult> steps, Dictionary<StepOutcome, int> outcomes)
    {
        foreach (var step in steps)
        {
            outcomes[step.Outcome] = outcomes.GetValueOrDefault(step.Outcome) + 1;
            Count(step.Steps, outcomes);
        }
    }
}
