using System.Text;

namespace OrleansStore.Silo.Settings;

/// <summary>One setting, under its three names.</summary>
/// <param name="Name">As in <c>appsettings.json</c>, such as <c>HttpPort</c>.</param>
/// <param name="Placeholder">The placeholder for the value in the help text. It is empty for a switch, which takes no value.</param>
/// <param name="Description">One sentence for the help.</param>
internal sealed record SettingDefinition(string Name, string Placeholder, string Description)
{
    /// <summary>The prefix of the environment variable names.</summary>
    public const string EnvironmentPrefix = "ORLEANSSTORE__";

    /// <summary>As a flag, such as <c>--http-port</c>.</summary>
    public string Flag { get; } = FlagOf(Name);

    /// <summary>As an environment variable, such as <c>ORLEANSSTORE__HTTPPORT</c>.</summary>
    public string Variable { get; } = EnvironmentPrefix + Name.ToUpperInvariant();

    /// <summary>Whether the flag alone means true.</summary>
    public bool IsSwitch => Placeholder.Length == 0;

    /// <summary>Whether the value has several entries, separated by commas.</summary>
    public bool IsList => Placeholder.EndsWith(",…", StringComparison.Ordinal);

    /// <summary>Whether each entry has the form <c>NAME=VALUE</c>.</summary>
    public bool IsMap => IsList && Placeholder.Contains('=', StringComparison.Ordinal);

    /// <summary>Whether the value names files or folders.</summary>
    public bool HasPaths => Placeholder.Split(',', '=').Any(static part => part is "FILE" or "DIR" or "PLACE");

    /// <summary>Whether the value may contain a password or key, and must not be printed.</summary>
    public bool IsSecret => Placeholder.Split(':', '[').Any(static part => part is "SECRET" or "CONNECTION" or "COMMAND");

    private static string FlagOf(string name)
    {
        var flag = new StringBuilder("-");
        foreach (var letter in name)
        {
            flag.Append(char.IsUpper(letter) ? "-" : string.Empty).Append(char.ToLowerInvariant(letter));
        }

        return flag.ToString();
    }
}
