namespace OrleansStore.Cli.Rendering;

/// <summary>A text table whose columns fit their content. It looks the same on a terminal and in a file. Text is aligned left and numbers right.</summary>
internal sealed class TextTable
{
    private const string Gap = "  ";

    private readonly string[] _titles;
    private readonly bool[] _isNumber;
    private readonly List<string[]> _rows = [];

    /// <summary>Creates a table.</summary>
    /// <param name="columns">The column titles. A leading <c>#</c> marks a column of numbers.</param>
    public TextTable(params IReadOnlyList<string> columns)
    {
        _titles = [.. columns.Select(title => title.TrimStart('#'))];
        _isNumber = [.. columns.Select(title => title.StartsWith('#'))];
    }

    public void Add(params string[] cells)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(cells.Length, _titles.Length);
        _rows.Add([.. cells.Select(TerminalText.Plain)]);
    }

    /// <summary>Returns the lines without trailing spaces.</summary>
    public IEnumerable<string> Lines()
    {
        var widths = _titles.Select((title, column) => _rows.Select(row => row[column].Length).Append(title.Length).Max()).ToArray();
        return _rows.Prepend(_titles).Select(row => Line(row, widths));
    }

    private string Line(string[] row, int[] widths) =>
        string.Join(Gap, row.Select((cell, column) => _isNumber[column] ? cell.PadLeft(widths[column]) : cell.PadRight(widths[column]))).TrimEnd();
}
