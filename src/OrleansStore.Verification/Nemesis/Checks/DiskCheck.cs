using OrleansStore.Client;
using OrleansStore.Verification.Nemesis.Processes;

namespace OrleansStore.Verification.Nemesis.Checks;

/// <summary>Compares the blocks of all files with the folders of the tool's own cluster, after the clients have stopped.</summary>
internal sealed class DiskCheck(StoreFiles files, Func<int, IReadOnlyCollection<string>> listCopies, IEnumerable<string> flipped, NemesisClock clock)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>The number of live blocks at the last comparison.</summary>
    public int Blocks { get; private set; }

    /// <summary>Waits until every block has an intact copy in each datacenter, and, if <paramref name="isExact"/>, the folders have no others.</summary>
    /// <returns>Null on success; otherwise the difference that remained at the timeout, or when the run was stopped.</returns>
    public async Task<string?> AwaitAsync(bool isExact, TimeSpan timeout, CancellationToken stop)
    {
        for (var deadline = clock.Now + timeout; ; await Task.Delay(PollInterval, clock.Provider, CancellationToken.None).ConfigureAwait(false))
        {
            string? difference;
            try
            {
                difference = await FindDifferenceAsync(isExact).ConfigureAwait(false);
            }
            catch (StoreException failure)
            {
                difference = $"the blocks could not be listed: {failure.Code}, {failure.Message}";
            }

            if (difference is null || clock.Now >= deadline || stop.IsCancellationRequested)
            {
                return difference;
            }
        }
    }

    private async Task<string?> FindDifferenceAsync(bool isExact)
    {
        // A client whose datacenter failed could not abort its upload, which would keep its parts for days.
        await foreach (var open in files.ListUploadsAsync().ConfigureAwait(false))
        {
            if (await files.ResumeUploadAsync(open.Id).ConfigureAwait(false) is { } upload)
            {
                await upload.AbortAsync().ConfigureAwait(false);
            }
        }

        Blocks = 0;
        await foreach (var entry in files.ListAsync().ConfigureAwait(false))
        {
            await foreach (var block in files.ListBlocksAsync(entry.File!, CancellationToken.None).ConfigureAwait(false))
            {
                Blocks++;
                var intact = block.Copies.Where(static copy => !copy.Damaged).DistinctBy(static copy => copy.Datacenter).Count();
                if (intact != OwnCluster.Size)
                {
                    return $"the block at {block.Offset} of {entry.Path} had intact copies in {intact} of {OwnCluster.Size} datacenters";
                }
            }
        }

        return Enumerable.Range(0, OwnCluster.Size).Select(datacenter => Compare(datacenter, isExact)).FirstOrDefault(static each => each is not null);
    }

    private string? Compare(int datacenter, bool isExact)
    {
        var copies = listCopies(datacenter);
        return copies.Count < Blocks || (isExact && copies.Count > Blocks) ? $"dc{datacenter + 1} had {copies.Count} copies for {Blocks} live blocks"
            : isExact && copies.Intersect(flipped).FirstOrDefault() is { } damaged ? $"the damaged copy {damaged} had not been replaced"
            : null;
    }
}
