namespace OrleansStore.Cli.Options;

/// <summary>Suggests corrections for mistyped words.</summary>
internal static class Spelling
{
    private const int MaxEditDistance = 2;

    /// <summary>Returns the word that is closest to the typed text, or null if none is close.</summary>
    /// <param name="typed">The typed text.</param>
    /// <param name="words">The valid words.</param>
    public static string? FindClosest(string typed, IEnumerable<string> words) => words
        .Select(word => (Word: word, Distance: EditDistance(typed, word)))
        .Where(found => found.Distance <= MaxEditDistance && found.Distance < found.Word.TrimStart('-').Length)
        .OrderBy(found => found.Distance)
        .Select(found => found.Word)
        .FirstOrDefault();

    /// <summary>How many letters must be added, removed, changed or swapped with the next one (optimal string alignment).</summary>
    private static int EditDistance(string one, string other)
    {
        var counts = new int[one.Length + 1, other.Length + 1];
        for (var i = 0; i <= one.Length; i++)
        {
            for (var j = 0; j <= other.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    counts[i, j] = i + j;
                    continue;
                }

                var changed = counts[i - 1, j - 1] + (one[i - 1] == other[j - 1] ? 0 : 1);
                counts[i, j] = Math.Min(changed, Math.Min(counts[i - 1, j], counts[i, j - 1]) + 1);
                if (i > 1 && j > 1 && one[i - 1] == other[j - 2] && one[i - 2] == other[j - 1])
                {
                    counts[i, j] = Math.Min(counts[i, j], counts[i - 2, j - 2] + 1);
                }
            }
        }

        return counts[one.Length, other.Length];
    }
}
