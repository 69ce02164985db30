using System.CommandLine;
using System.CommandLine.Completions;
using OrleansStore.Cli.Options;
using OrleansStore.Verification.Nemesis.Faults;

namespace OrleansStore.Cli.Verify;

/// <summary>The option <c>--faults</c>: a comma-separated list of fault kinds, <c>all</c>, or <c>none</c>.</summary>
internal static class FaultList
{
    private const string All = "all";
    private const string None = "none";

    private static readonly (string Word, FaultKind Kind)[] Words = [.. Enum.GetValues<FaultKind>().Select(kind => (ChoiceOf<FaultKind>.WordOf(kind), kind))];

    /// <summary>Creates the option. Omitting it selects all faults.</summary>
    public static Option<FaultKind[]?> CreateOption()
    {
        var kinds = string.Join(", ", Words.Select(word => word.Word));
        var option = NewOption.Parsed<FaultKind[]>(
            "--faults",
            "KIND,KIND",
            $"The faults to inject: {All}, {None}, or a list of {kinds}. It is an error if a listed fault cannot run. "
                + $"With {All}, faults that are impossible or do not fit in --duration are skipped and reported. Default: {All}.",
            $"{All}, {None}, or a comma-separated list of {kinds}",
            static text => TryParse(text, out var parsed) ? parsed : null);
        option.CompletionSources.Clear();
        option.CompletionSources.Add(_ => Words.Select(word => word.Word).Append(All).Append(None).Select(word => new CompletionItem(word)));
        return option;
    }

    /// <summary>Parses a list of fault kinds and removes duplicates.</summary>
    public static bool TryParse(string text, out FaultKind[] kinds)
    {
        kinds = text == All ? [.. Words.Select(word => word.Kind)] : [];
        if (text is All or None)
        {
            return true;
        }

        var parts = text.Split(',', StringSplitOptions.TrimEntries);
        kinds = [.. parts.Select(part => Words.FirstOrDefault(word => word.Word == part).Kind).Distinct()];
        return !kinds.Contains(default);
    }

    /// <summary>Whether the collection contains every fault kind.</summary>
    public static bool IsAll(IReadOnlyCollection<FaultKind> kinds) => kinds.Count == Words.Length;

    /// <summary>Formats the kinds as a value of the option.</summary>
    public static string Show(IReadOnlyCollection<FaultKind> kinds) => kinds.Count == 0 ? None : IsAll(kinds) ? All : string.Join(',', kinds.Select(WordOf));

    /// <summary>The word for a kind.</summary>
    public static string WordOf(FaultKind kind) => ChoiceOf<FaultKind>.WordOf(kind);
}
