using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using OrleansStore.Simulation.Cluster;

namespace OrleansStore.Simulation;

/// <summary>
/// Seeds that are run one after the other on each core, as the environment says: <c>SIM_SEED</c> the first, <c>SIM_SEEDS</c> how many, <c>SIM_STOP=1</c>
/// whether to end with the first violation, <c>SIM_MINUTES</c> after how long to begin no more of them, and <c>SIM_FEATURES</c> which features
/// each must have. Without a count, the named seeds run alone.
/// </summary>
/// <param name="Seeds">The seeds, in their order.</param>
/// <param name="StopsAtViolation">Whether seeds behind one that fails are left out.</param>
/// <param name="Patience">After how long no further seed is begun.</param>
internal sealed record SeedRange(IReadOnlyList<ulong> Seeds, bool StopsAtViolation, TimeSpan Patience)
{
    private const int MaxCandidates = 1_000_000;

    public static SeedRange Of(IReadOnlyList<ulong> seeds) => new(seeds, StopsAtViolation: false, TimeSpan.MaxValue);

    /// <summary>What the environment says, and otherwise what a test wants.</summary>
    public static SeedRange Read(ulong first, int count)
    {
        var (seed, seeds, minutes) = (Variable("SIM_SEED"), Variable("SIM_SEEDS"), Variable("SIM_MINUTES"));
        var named = seed?.Split(',').Select(static each => ulong.Parse(each, CultureInfo.InvariantCulture)).ToArray();
        var features = Enum.Parse<SimFeatures>(Variable("SIM_FEATURES") ?? nameof(SimFeatures.None));
        var following = Enumerable.Range(0, MaxCandidates).Select(offset => (named?[0] ?? first) + (ulong)offset)
            .Where(each => features == SimFeatures.None || SimFaults.Draw(each).Features.HasFlag(features));
        return new SeedRange(
            seeds is null ? named ?? [.. following.Take(count)] : [.. following.Take(int.Parse(seeds, CultureInfo.InvariantCulture))],
            Variable("SIM_STOP") == "1",
            minutes is null ? TimeSpan.MaxValue : TimeSpan.FromMinutes(double.Parse(minutes, CultureInfo.InvariantCulture)));

        static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
    }

    /// <summary>Runs the seeds, beside each other on all cores, for the worlds share nothing. One that fails keeps none before it from being run.</summary>
    /// <param name="run">Runs a seed; throws what a failed assertion throws.</param>
    /// <returns>How many seeds were run, and what the failed ones had to say, in their order; where the first violation ends it, of that one only.</returns>
    public async Task<(int Covered, IReadOnlyList<string> Failures)> RunAsync(Func<ulong, Task> run)
    {
        var failures = new ConcurrentDictionary<long, string>();
        var (began, covered) = (Stopwatch.GetTimestamp(), 0);

        // Seeds are taken in order: all before the first violation have begun when it shows.
        await Parallel.ForEachAsync(Enumerable.Range(0, Seeds.Count), async (offset, _) =>
        {
            if ((StopsAtViolation && !failures.IsEmpty) || Stopwatch.GetElapsedTime(began) >= Patience)
            {
                return;
            }

            Interlocked.Increment(ref covered);

            try
            {
                await run(Seeds[offset]);
            }
            catch (Xunit.Sdk.FailException e)
            {
                failures[offset] = e.Message;
                if (Environment.GetEnvironmentVariable("SIM_REPORTS") is { Length: > 0 } folder)
                {
                    await File.WriteAllTextAsync(Path.Combine(folder, $"seed-{Seeds[offset]}.txt"), e.Message, CancellationToken.None);
                }
            }
        });
        var ordered = failures.OrderBy(failure => failure.Key).Select(failure => failure.Value);
        return (covered, [.. StopsAtViolation ? ordered.Take(1) : ordered]);
    }

    /// <inheritdoc cref="RunAsync(Func{ulong, Task})"/>
    public Task<(int Covered, IReadOnlyList<string> Failures)> RunAsync(Action<ulong> run) => RunAsync(seed =>
    {
        run(seed);
        return Task.CompletedTask;
    });
}
