using System.Collections;

namespace OrleansStore.Silo.Settings;

/// <summary>
/// Reads the variables whose names start with <see cref="SettingDefinition.EnvironmentPrefix"/>, ignoring case. An unknown name is an error, and so is the name
/// of a setting with the wrong underscores.
/// </summary>
internal static class EnvironmentVariables
{
    private const string Product = "ORLEANSSTORE";

    /// <summary>Reads the variables.</summary>
    public static void Read(IDictionary variables, RawSettings settings)
    {
        var named = variables.Cast<DictionaryEntry>()
            .Select(entry => (Name: (string)entry.Key, Text: (string?)entry.Value ?? string.Empty))
            .Where(variable => variable.Name.StartsWith(Product, StringComparison.OrdinalIgnoreCase))
            .OrderBy(variable => variable.Name, StringComparer.Ordinal);
        foreach (var (name, text) in named)
        {
            if (SettingDefinitions.All.FirstOrDefault(candidate => candidate.Variable.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } definition)
            {
                if (settings.Find(definition) is { } first && first.Source.Equals(name, StringComparison.OrdinalIgnoreCase) && first.Text != text)
                {
                    settings.Errors.Add($"The environment variables {first.Source} and {name} have different values. Keep only one of them.");
                }

                settings.Add(definition, new SettingValue(text, name));
            }
            else if (SettingDefinitions.All.FirstOrDefault(candidate => Letters(candidate.Variable).Equals(Letters(name), StringComparison.OrdinalIgnoreCase))
                is { } meant)
            {
                settings.Errors.Add($"The environment variable {name} is not a known setting. Did you mean {meant.Variable}, with two underscores?");
            }
            else if (name.StartsWith(SettingDefinition.EnvironmentPrefix, StringComparison.OrdinalIgnoreCase))
            {
                settings.Errors.Add($"The environment variable {name} is not a known setting.");
            }
        }
    }

    private static string Letters(string name) => name.Replace("_", string.Empty, StringComparison.Ordinal);
}
