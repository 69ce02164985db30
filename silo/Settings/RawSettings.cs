namespace OrleansStore.Silo.Settings;

/// <summary>The given values, each from the source with the highest precedence, and the errors found so far.</summary>
internal sealed class RawSettings
{
    private readonly Dictionary<string, SettingValue> _values = [];

    /// <summary>One sentence per mistake, in the order they were seen.</summary>
    public List<string> Errors { get; } = [];

    /// <summary>One sentence for each part of the settings that has no effect.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Whether a file could not be read. Its volume may be mounted later, so the same settings may then work.</summary>
    public bool LacksFile { get; private set; }

    /// <summary>Adds the error for a file or folder that is missing or cannot be read.</summary>
    public void AddMissingFile(string error)
    {
        Errors.Add(error);
        LacksFile = true;
    }

    /// <summary>Adds a value unless the setting already has one. Sources are read in descending order of precedence.</summary>
    public void Add(SettingDefinition definition, SettingValue value)
    {
        // No path, address or command can hold this character. The message omits the value, which may be a secret.
        if (value.Text.Contains('\0', StringComparison.Ordinal) && !_values.ContainsKey(definition.Name))
        {
            Errors.Add($"{value.Source} is not valid: it contains the character U+0000.");
        }
        else if (!_values.TryAdd(definition.Name, value) && _values[definition.Name] is var used && HidesChosenPath(definition, used, value))
        {
            Warnings.Add($"{value.File}: {value} has no effect, because {used.Source} is {used.Text}. Under systemd, set that variable in orleansstore.env.");
        }
    }

    /// <summary>The value of a setting; null if it was not given.</summary>
    public SettingValue? Find(SettingDefinition definition) => _values.TryGetValue(definition.Name, out var value) ? value : null;

    // The packaged service sets these two variables, which an operator who edits the file does not see. They are meant to replace the paths beside the file
    // that `ostore init` writes, so those matter only if they have been used.
    private static bool HidesChosenPath(SettingDefinition definition, SettingValue used, SettingValue hidden) =>
        (definition == SettingDefinitions.Data || definition == SettingDefinitions.AuditLog)
        && used.File is null && used.Source != definition.Flag && hidden.File is { } file && hidden.Text != used.Text
        && (Path.GetDirectoryName(hidden.Text) != Path.GetDirectoryName(Path.GetFullPath(file)) || Path.Exists(hidden.Text));
}
