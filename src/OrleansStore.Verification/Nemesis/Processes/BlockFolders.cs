using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace OrleansStore.Verification.Nemesis.Processes;

/// <summary>Looks at the copies of blocks in the data folders of running datacenters, and damages them.</summary>
/// <param name="listFolders">Returns the data folders of the silos of a datacenter.</param>
/// <param name="random">Chooses the copies and bytes to damage.</param>
/// <param name="time">The clock.</param>
internal sealed partial class BlockFolders(Func<int, IEnumerable<string>> listFolders, SplitMix64 random, TimeProvider time)
{
    private const int FlipsPerFault = 20;
    private const int ContentLength = 32;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly EnumerationOptions Everywhere = new() { RecurseSubdirectories = true, IgnoreInaccessible = true };

    private readonly HashSet<string> _flippedContents = [];

    /// <summary>The paths of the copies that were damaged.</summary>
    public List<string> Flipped { get; } = [];

    /// <summary>For each emptied datacenter that has its copies again, how long that took and how many they were.</summary>
    public ConcurrentQueue<(int Datacenter, TimeSpan Time, int Copies)> Refills { get; } = new();

    /// <summary>Returns the paths of a datacenter's copies, without those that are being written or lie aside.</summary>
    public List<string> ListCopies(int datacenter) => [.. listFolders(datacenter).SelectMany(ListCopiesIn)];

    private static List<string> ListCopiesIn(string folder)
    {
        try
        {
            return [.. Directory.EnumerateFiles(folder, "*", Everywhere).Where(static path => CopyName().IsMatch(Path.GetFileName(path)))];
        }
        catch (DirectoryNotFoundException)
        {
            // The datacenter was replaced, and has not created its folder yet.
            return [];
        }
    }

    /// <summary>Inverts one byte in each of some copies of a datacenter.</summary>
    /// <remarks>The store cannot know of damage that no read has found. So a content is damaged only once, and only if it has all copies.</remarks>
    public void Flip(int datacenter)
    {
        var whole = CountWholeContents();
        var copies = ListCopies(datacenter).FindAll(path => whole.ContainsKey(ContentOf(path)));
        for (var flips = 0; flips < FlipsPerFault && copies.Count > 0; flips++)
        {
            var path = copies[random.Next(copies.Count)];
            if (_flippedContents.Add(ContentOf(path)) && TryFlip(path))
            {
                Flipped.Add(path);
            }
        }
    }

    /// <summary>Returns the contents of which all datacenters have the same number of copies, with that number.</summary>
    public Dictionary<string, int> CountWholeContents()
    {
        var counts = CountCopies();
        return counts[0].Where(content => counts.TrueForAll(other => other.GetValueOrDefault(content.Key) == content.Value)).ToDictionary();
    }

    /// <summary>Waits until a datacenter that was just emptied has its copies again, and adds the time to <see cref="Refills"/>.</summary>
    public async Task MeasureRefillAsync(int datacenter, Dictionary<string, int> before, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (before.Count > 0 && !cancellationToken.IsCancellationRequested)
        {
            // A content that has been collected meanwhile is missing in the other datacenters too.
            var counts = CountCopies();
            if (before.All(content => counts[datacenter].GetValueOrDefault(content.Key)
                >= Math.Min(content.Value, counts.Where((_, other) => other != datacenter).Max(other => other.GetValueOrDefault(content.Key)))))
            {
                Refills.Enqueue((datacenter, time.GetElapsedTime(start), before.Values.Sum()));
                return;
            }

            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    [GeneratedRegex(@"^[0-9a-f]{32}\.[0-9a-f]+-[0-9a-f]+$")]
    private static partial Regex CopyName();

    private static string ContentOf(string path) => Path.GetFileName(path)[..ContentLength];

    private List<Dictionary<string, int>> CountCopies() =>
        [.. Enumerable.Range(0, OwnCluster.Size).Select(datacenter => ListCopies(datacenter).CountBy(ContentOf).ToDictionary())];

    private bool TryFlip(string path)
    {
        try
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            var (position, value) = (random.Next((int)RandomAccess.GetLength(file)), new byte[1]);
            RandomAccess.Read(file, value, position);
            value[0] ^= 0xFF;
            RandomAccess.Write(file, value, position);
            return true;
        }
        catch (FileNotFoundException)
        {
            // The copy was collected after it was listed.
            return false;
        }
    }
}
