using System.Security.Cryptography;
using System.Text;
using OrleansStore.Buckets.Snapshots;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Buckets.Tests.Ordered;

namespace OrleansStore.Buckets.Tests.StateMachine;

/// <summary>Stored logs must replay to the same results, events and states in every release, or replicas diverge during an upgrade.</summary>
/// <remarks>The digests were recorded with the separate evaluator that each form once had. Never record them again to make a change pass.</remarks>
[Trait("Category", "Property")]
public sealed class StoredLogTests
{
    [Theory]
    [InlineData(1, 20, "777716CC1E63FD44FF4CA83A69B79D35")]
    [InlineData(21, 20, "DC104C6B77FE148FDBDBFDB5CCE10A90")]
    public void RandomLogs_ReplayAsRecorded(int firstSeed, int logs, string recorded)
    {
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var line in Enumerable.Range(firstSeed, logs).SelectMany(Replay))
        {
            digest.AppendData(Encoding.UTF8.GetBytes(line));
        }

        Assert.Equal(recorded, Convert.ToHexString(digest.GetHashAndReset(), 0, 16));
    }

    private static IEnumerable<string> Replay(int seed)
    {
        var random = new TestRandom((ulong)seed);
        var state = BucketState.Create(seed % 2 == 0 ? BucketLimits.Default : CommandGenerator.TightLimits(random) with { MaxKeys = 100 });
        var log = new StoredLog(random, state);
        for (var i = 1; i <= 300; i++)
        {
            var applied = state.Apply(log.Next());
            var result = applied.Write ?? applied.Vote?.Result ?? applied.Outcome?.Result;
            yield return $"{applied.Vote?.Status} {applied.IsBlocked} {(result?.Ordered is null ? AnswerText.Of(result) : OrderedText.Of(result))}";
            foreach (var change in applied.Events.ToArray())
            {
                yield return $"{change.Kind} {change.IsSilent} {change.Previous.IsValid} {Convert.ToHexString(change.Record.Item)}";
            }

            if (i % 25 == 0)
            {
                yield return $"{StateHash.Compute(state.TakeView())}";
            }
        }
    }
}
