using OrleansStore.Verification.Nemesis.Workload;

namespace OrleansStore.Verification.Nemesis;

/// <summary>
/// Checks that datacenters serve a write and a read for every key family in use. The results are recorded in the history like those of any other client.
/// </summary>
/// <param name="askers">The probing clients of each datacenter. They divide the families among themselves.</param>
/// <param name="families">The keys.</param>
/// <param name="clock">The time of the run.</param>
internal sealed class ServiceProbe(IReadOnlyList<IReadOnlyList<WorkClient>> askers, KeyFamilies families, NemesisClock clock)
{
    /// <summary>Retries until every write and read has been answered, or the time is up.</summary>
    /// <param name="datacenters">The indexes of the datacenters that must serve. The others are not probed.</param>
    /// <param name="bound">The time after which no further request is sent. Above zero.</param>
    /// <param name="cancellationToken">Cancels the probe.</param>
    /// <returns>Null if all requests were answered. Otherwise, a description of the unanswered requests per datacenter.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<string?> FindUnservedAsync(IReadOnlyCollection<int> datacenters, TimeSpan bound, CancellationToken cancellationToken)
    {
        var wanted = families.InUse;
        var deadline = clock.Now + bound;
        var unserved = await Task.WhenAll(datacenters.Select(async datacenter =>
        {
            var own = askers[datacenter];
            var missing = await Task.WhenAll(own.Select(
                (asker, i) => ProbeAsync(asker, wanted.Where((_, place) => place % own.Count == i), deadline, cancellationToken))).ConfigureAwait(false);
            return (Datacenter: datacenter, Writes: missing.Sum(one => one.Writes), Reads: missing.Sum(one => one.Reads));
        })).ConfigureAwait(false);
        var sentences = unserved.Where(one => one.Writes + one.Reads > 0)
            .Select(one => $"dc{one.Datacenter + 1} did not serve writes to {one.Writes} and reads of {one.Reads} of {wanted.Count} keys").ToList();
        return sentences.Count == 0 ? null : string.Join(", ", sentences);
    }

    private async Task<(int Writes, int Reads)> ProbeAsync(WorkClient asker, IEnumerable<int> own, TimeSpan deadline, CancellationToken cancellationToken)
    {
        var (writes, reads) = (0, 0);
        foreach (var family in own)
        {
            var key = family * KeyFamilies.Size;
            writes += await IsServedAsync(() => asker.PutAsync(key)).ConfigureAwait(false) ? 0 : 1;
            reads += await IsServedAsync(() => asker.ReadAsync(key)).ConfigureAwait(false) ? 0 : 1;
        }

        return (writes, reads);

        async Task<bool> IsServedAsync(Func<Task<bool>> ask)
        {
            while (clock.Now < deadline)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (await ask().ConfigureAwait(false))
                {
                    return true;
                }
            }

            return false;
        }
    }
}
