using OrleansStore.Cli.Processes;

namespace OrleansStore.Silo.Settings;

/// <summary>Refuses settings that are not UTF-8. The runtime would change them silently, and the server would, for example, use another directory.</summary>
internal static class SettingsEncoding
{
    /// <summary>Returns the message for the first such setting, or null if there is none.</summary>
    /// <param name="arguments">The command line, as bytes.</param>
    /// <param name="invalidVariables">The names of all environment variables that are not UTF-8. Those of other programs are ignored.</param>
    public static string? FindError(IEnumerable<byte[]> arguments, IEnumerable<string> invalidVariables)
    {
        var variable = invalidVariables.FirstOrDefault(static name => name.StartsWith(SettingDefinition.EnvironmentPrefix, StringComparison.OrdinalIgnoreCase));
        return ProcessText.FindInvalidArgument(arguments) ?? (variable is null ? null : $"The environment variable {variable} is not valid UTF-8.");
    }
}
