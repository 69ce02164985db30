using System.Text.Json;

namespace OrleansStore.Silo.Settings;

/// <summary>
/// Reads the <c>OrleansStore</c> section of a JSON file, ignoring the case of names. Values are strings, numbers or booleans, and arrays or objects for
/// settings with several entries. Comments and the sections of other programs are allowed.
/// </summary>
internal static class SettingsFile
{
    private const string Section = "OrleansStore";
    private const string FolderPlaceholder = "{config}";
    private const int MaxFileCharacters = 1024 * 1024;

    // These standard sections of .NET have members with the names of our settings.
    private static readonly string[] ForeignSections = ["Logging", "ConnectionStrings", "Orleans"];
    private static readonly JsonDocumentOptions Lenient = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Reads the file that a setting names. The file must exist.</summary>
    public static void Read(SettingValue named, RawSettings settings)
    {
        if (!File.Exists(named.Text))
        {
            settings.AddMissingFile($"{named} is not valid: the file does not exist.");
        }

        Read(named.Text, settings, needsSection: true);
    }

    /// <summary>Reads the file if it exists.</summary>
    public static void Read(string path, RawSettings settings, bool needsSection = false)
    {
        if (!File.Exists(path))
        {
            return;
        }

        try
        {
            using var document = JsonDocument.Parse(ReadText(path), Lenient);
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                settings.Errors.Add($"{path} must contain a JSON object, but contains {document.RootElement.ValueKind}.");
            }
            else
            {
                ReadRoot(path, document.RootElement, settings, needsSection);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            settings.AddMissingFile($"{path} cannot be read: {exception.Message}");
        }
        catch (JsonException exception)
        {
            // The parser's own message counts lines from 0.
            var place = exception.LineNumber is { } line ? $" in line {line + 1}" : string.Empty;
            settings.Errors.Add($"{path} cannot be read{place}: {exception.Message.Split(" LineNumber:")[0]}");
        }
        catch (InvalidOperationException exception)
        {
            // The parser accepts the escape of half a surrogate pair, and throws only when the text is read.
            settings.Errors.Add($"{path} contains a string that cannot be read: {exception.Message}");
        }
    }

    private static ReadOnlyMemory<char> ReadText(string path)
    {
        using var reader = new StreamReader(path);
        var buffer = new char[MaxFileCharacters + 1];
        var length = reader.ReadBlock(buffer);
        return length <= MaxFileCharacters ? buffer.AsMemory(0, length) : throw new JsonException($"It has more than {MaxFileCharacters} characters.");
    }

    private static void ReadRoot(string path, JsonElement root, RawSettings settings, bool needsSection)
    {
        var byOwnership = root.EnumerateObject().ToLookup(static member => member.Name.Equals(Section, StringComparison.OrdinalIgnoreCase));
        HashSet<SettingDefinition> seen = [];
        foreach (var section in byOwnership[true])
        {
            ReadSection(path, section.Value, settings, seen);
        }

        const string Remedy = $$"""Put the settings into the section { "{{Section}}": { … } }.""";
        if (byOwnership[false].Where(LooksLikeSettings).Select(static member => member.Name).ToList() is { Count: > 0 } misplaced)
        {
            // Another program's section in appsettings.json may use the name of a setting.
            var isOurs = needsSection || misplaced.Exists(static name => Find(name) is not null || name.Contains("Store", StringComparison.OrdinalIgnoreCase));
            (isOurs ? settings.Errors : settings.Warnings).Add($"{path}: {string.Join(", ", misplaced)} has no effect. {Remedy}");
        }
        else if (needsSection && seen.Count == 0 && (!byOwnership.Contains(true) || byOwnership[false].Any(static member => !IsForeign(member))))
        {
            settings.Errors.Add($"{path} has no effect. {Remedy}");
        }
    }

    private static bool IsForeign(JsonProperty member) => ForeignSections.Contains(member.Name, StringComparer.OrdinalIgnoreCase);

    private static bool LooksLikeSettings(JsonProperty member) =>
        Find(member.Name) is not null || member.Name.StartsWith(Section, StringComparison.OrdinalIgnoreCase)
        || (!IsForeign(member) && member.Value.ValueKind == JsonValueKind.Object && member.Value.EnumerateObject().Any(LooksLikeSettings));

    private static SettingDefinition? Find(string name) =>
        SettingDefinitions.All.FirstOrDefault(candidate => candidate.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private static void ReadSection(string path, JsonElement section, RawSettings settings, HashSet<SettingDefinition> seen)
    {
        if (section.ValueKind != JsonValueKind.Object)
        {
            settings.Errors.Add($"{path}: {Section} is {section.ValueKind}; it must be an object.");
            return;
        }

        foreach (var property in section.EnumerateObject())
        {
            if (Find(property.Name) is not { } definition)
            {
                settings.Errors.Add($"{path}: {Section}:{property.Name} is not a known setting.");
            }
            else if (definition == SettingDefinitions.Config)
            {
                settings.Errors.Add($"{path}: {Section}:{property.Name} cannot be given in a file.");
            }
            else if (!seen.Add(definition))
            {
                settings.Errors.Add($"{path}: {Section}:{definition.Name} is given more than once. Keep only one value.");
            }
            else if (EntriesOf(property.Value, definition) is { } entries)
            {
                AddEntries(path, definition, Array.ConvertAll(entries, entry => ExpandFolder(path, definition, entry)), settings);
            }
            else if (TextOf(property.Value) is { } text)
            {
                Add(path, definition, ExpandFolder(path, definition, text), settings);
            }
            else
            {
                settings.Errors.Add($"{path}: {Section}:{property.Name} has the JSON type {property.Value.ValueKind}, which this setting does not accept.");
            }
        }
    }

    // A relative path starts at the current folder, so a file needs the placeholder to name the files beside it.
    private static string ExpandFolder(string path, SettingDefinition definition, string text) =>
        definition.HasPaths ? text.Replace(FolderPlaceholder, Path.GetDirectoryName(Path.GetFullPath(path)), StringComparison.Ordinal) : text;

    private static void Add(string path, SettingDefinition definition, string text, RawSettings settings)
    {
        if (text.Contains('\uFFFD', StringComparison.Ordinal))
        {
            settings.Errors.Add($"{path}: {Section}:{definition.Name} is not valid UTF-8. Save the file as UTF-8.");
        }
        else
        {
            settings.Add(definition, new SettingValue(text, $"{Section}:{definition.Name}") { File = path });
        }
    }

    private static void AddEntries(string path, SettingDefinition definition, string[] entries, RawSettings settings)
    {
        if (entries.Any(static entry => entry.Contains(',', StringComparison.Ordinal)))
        {
            settings.Errors.Add($"{path}: An entry of {Section}:{definition.Name} contains a comma. Give each value as an entry of its own.");
        }
        else if (entries.Length > 0)
        {
            Add(path, definition, string.Join(',', entries), settings);
        }
    }

    /// <summary>Returns the entries of an array or an object, or null if the setting does not take this value as a list.</summary>
    private static string[]? EntriesOf(JsonElement value, SettingDefinition definition) => value.ValueKind switch
    {
        JsonValueKind.Array when definition.IsList => StringsOf(value),
        JsonValueKind.Object when definition.IsMap && value.EnumerateObject().All(static pair => StringsOf(pair.Value) is [_, ..]) =>
            [.. value.EnumerateObject().SelectMany(static pair => StringsOf(pair.Value)!.Select(text => $"{pair.Name}={text}"))],
        _ => null,
    };

    private static string[]? StringsOf(JsonElement value)
    {
        JsonElement[] items = value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : [value];
        return items.All(static item => item.ValueKind == JsonValueKind.String) ? Array.ConvertAll(items, static item => item.GetString()!) : null;
    }

    private static string? TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number => value.GetRawText(),
        JsonValueKind.True => "true",
        JsonValueKind.False => "false",
        _ => null,
    };
}
