namespace OrleansStore.Simulation;

/// <summary>Seeds that found a bug which has no direct test yet, each in the edition that found it.</summary>
/// <remarks>
/// A seed is a weak guard, because a change of timing in the store changes its run. When a bug gets a direct test, remove its seeds. Remove an edition
/// with its last seed.
/// </remarks>
[Trait("Category", "Slow")]
public sealed class RegressionSeedTests
{
    [Theory]

    // A snapshot from the leader was mistaken for an older local one that was still being written.
    [InlineData(100_379, nameof(SimEdition.Steady))]

    // A newer snapshot was installed under the index of the announced one, so entries were applied twice.
    [InlineData(56, nameof(SimEdition.Steady))]
    [InlineData(328, nameof(SimEdition.Steady))]

    // A replica that fell asleep in an otherwise idle tick stayed in memory forever.
    [InlineData(100_058, nameof(SimEdition.Steady))]
    [InlineData(100_083, nameof(SimEdition.Steady))]

    // A datacenter reported that it had joined before the new configuration was durable.
    [InlineData(100_904, nameof(SimEdition.Steady))]

    // A failed wake-up was retried by the wall clock, which had been set back.
    [InlineData(7_011_039, nameof(SimEdition.Whole))]

    // A lease lost its remaining time when its end could not be written to the log.
    [InlineData(100_048, nameof(SimEdition.Past))]

    // A replica that fell asleep soon after a lock had ended was woken again and again.
    [InlineData(100_638, nameof(SimEdition.Past))]

    // A list at a past time did not wait for commands that were in flight.
    [InlineData(100_864, nameof(SimEdition.Past))]

    // A membership change was proposed again in every tick, so no replica could take over from a leader with a full disk.
    [InlineData(1, nameof(SimEdition.Moving))]

    // A datacenter used an outdated topology and ignored a bucket that was moving back to it.
    [InlineData(200_281, nameof(SimEdition.Moving))]
    [InlineData(200_297, nameof(SimEdition.Moving))]

    // A late message woke a replica whose bucket had left the datacenter, and it campaigned forever.
    [InlineData(100_281, nameof(SimEdition.Transfers))]

    // A wiped datacenter reported ready while a departing bucket still counted on its lost replica.
    [InlineData(100_401, nameof(SimEdition.Transfers))]
    [InlineData(100_645, nameof(SimEdition.Transfers))]

    // A read-only transaction missed a record when the first reply of one bucket was lost.
    [InlineData(500_335, nameof(SimEdition.Transfers))]

    // A transaction over sleeping buckets was aborted repeatedly before their new leaders received it.
    [InlineData(500_494, nameof(SimEdition.Transfers))]

    // A wiped datacenter never became ready, because it waited for the buckets of a deleted keyspace.
    [InlineData(4_000_421, nameof(SimEdition.Keyspaces))]

    // A former witness that led before it had its records back made itself the only voter.
    [InlineData(2, nameof(SimEdition.Policies))]

    // A bucket whose time was ahead stayed awake for a record that expires in years.
    [InlineData(149, nameof(SimEdition.Policies))]

    // A group fell asleep before it had instructed its new witness to drop the records.
    [InlineData(941, nameof(SimEdition.Policies))]

    // A replica whose bucket had left tried only once to drop its records.
    [InlineData(42_000_669, nameof(SimEdition.Policies))]
    [InlineData(42_001_097, nameof(SimEdition.Policies))]
    public void Store_KeepsItsPromises_WhenASeedOnceFailed(ulong seed, string edition) =>
        SimRun.Check(seed, Enum.Parse<SimEdition>(edition), $"{nameof(RegressionSeedTests)} --settings slow.runsettings");
}
