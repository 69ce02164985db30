using System.Text;
using System.Text.Json;

namespace OrleansStore.Silo.Settings;

/// <summary>
/// Reads the <c>OrleansStore</c> section of a JSON file. Values are strings, numbers or booleans; the peers may be an object that maps names to endpoints.
/// Comments are allowed, and other sections are ignored.
/// </summary>
internal static class SettingsFile
{
    private const string Section = "OrleansStore";

    private static readonly JsonDocumentOptions Lenient = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Reads the file that a setting names. The file must exist.</summary>
    public static void Read(SettingValue named, RawSettings settings)
    {
        if (!File.Exists(named.Text))
        {
            settings.Errors.Add($"{named} is not valid: the file does not exist.");
        }

        Read(named.Text, settings);
    }

    /// <summary>Reads the file if it exists.</summary>
    public static void Read(string path, RawSettings settings)
    {
        if (!File.Exists(path))
        {
            return;
        }

        try
        {
            using var document = JsonDocument.Parse(ToUtf8(File.ReadAllBytes(path)), Lenient);
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                settings.Errors.Add($"{path} must contain a JSON object, but contains {document.RootElement.ValueKind}.");
            }
            else if (document.RootElement.TryGetProperty(Section, out var section))
            {
                ReadSection(path, section, settings);
            }
        }
        catch (Exception exception) when (exception is JsonException or IOException or UnauthorizedAccessException)
        {
            settings.Errors.Add($"{path} cannot be read: {exception.Message}");
        }
        catch (InvalidOperationException exception)
        {
            // The parser accepts invalid Unicode and throws only when the text is read.
            settings.Errors.Add($"{path} contains a string that cannot be read: {exception.Message}");
        }
    }

    private static void ReadSection(string path, JsonElement section, RawSettings settings)
    {
        if (section.ValueKind != JsonValueKind.Object)
        {
            settings.Errors.Add($"{path}: {Section} is {section.ValueKind}; it must be an object.");
            return;
        }

        foreach (var property in section.EnumerateObject())
        {
            if (SettingDefinitions.All.FirstOrDefault(candidate => candidate.Name.Equals(property.Name, StringComparison.OrdinalIgnoreCase))
                is not { } definition)
            {
                settings.Errors.Add($"{path}: {Section}:{property.Name} is not a known setting.");
            }
            else if (definition == SettingDefinitions.Config)
            {
                settings.Errors.Add($"{path}: {Section}:{property.Name} cannot be given in a file.");
            }
            else if (TextOf(property.Value, definition) is { } text)
            {
                settings.Add(definition, new SettingValue(text, $"{Section}:{definition.Name}"));
            }
            else
            {
                settings.Errors.Add($"{path}: {Section}:{property.Name} has the JSON type {property.Value.ValueKind}, which this setting does not accept.");
            }
        }
    }

    // Editors and shells of Windows begin files with a byte-order mark, and write some as UTF-16.
    private static ReadOnlyMemory<byte> ToUtf8(byte[] file) => file switch
    {
        [0xEF, 0xBB, 0xBF, ..] => file.AsMemory(3),
        [0xFF, 0xFE, ..] => Encoding.Convert(Encoding.Unicode, Encoding.UTF8, file, 2, file.Length - 2),
        [0xFE, 0xFF, ..] => Encoding.Convert(Encoding.BigEndianUnicode, Encoding.UTF8, file, 2, file.Length - 2),
        _ => file,
    };

    private static string? TextOf(JsonElement value, SettingDefinition definition) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number => value.GetRawText(),
        JsonValueKind.True => "true",
        JsonValueKind.False => "false",
        JsonValueKind.Object when definition == SettingDefinitions.Peers && value.EnumerateObject().All(peer => peer.Value.ValueKind == JsonValueKind.String) =>
            string.Join(',', value.EnumerateObject().Select(peer => $"{peer.Name}={peer.Value.GetString()}")),
        _ => null,
    };
}
