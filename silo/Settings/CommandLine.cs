using OrleansStore.Storage.Postgres;

namespace OrleansStore.Silo.Settings;

/// <summary>Parses flags: <c>--name value</c>, <c>--name=value</c>, and <c>--name</c> alone for switches. Any other argument is an error.</summary>
/// <remarks>A custom parser lets the program report all errors at once, in the same words as for the other sources.</remarks>
internal static class CommandLine
{
    /// <summary>The flag that prints the settings instead of starting the server.</summary>
    public const string CheckFlag = "--check";

    /// <summary>Whether help is requested. If so, all other arguments are ignored.</summary>
    public static bool IsHelpRequested(IEnumerable<string> arguments) => arguments.Any(argument => argument is "--help" or "-h" or "-?");

    /// <summary>Whether the version is asked for.</summary>
    public static bool IsVersionRequested(IEnumerable<string> arguments) => arguments.Contains("--version");

    /// <summary>Reads the flags.</summary>
    public static void Read(IReadOnlyList<string> arguments, RawSettings settings)
    {
        var seen = new HashSet<string>();
        for (var i = 0; i < arguments.Count; i++)
        {
            var argument = arguments[i];
            if (argument == CheckFlag)
            {
                continue;
            }

            var equals = argument.IndexOf('=', StringComparison.Ordinal);
            var flag = equals < 0 ? argument : argument[..equals];
            if (SettingDefinitions.All.FirstOrDefault(candidate => candidate.Flag == flag) is not { } definition)
            {
                settings.Errors.Add(PostgresConnectionText.HideSecrets($"{argument} is not a known flag.", [argument]));
                continue;
            }

            if (!seen.Add(flag))
            {
                settings.Errors.Add($"{flag} is given more than once.");
            }

            string value;
            if (equals >= 0)
            {
                value = argument[(equals + 1)..];
            }
            else if (definition.IsSwitch)
            {
                value = "true";
            }
            else if (i + 1 < arguments.Count && !arguments[i + 1].StartsWith("--", StringComparison.Ordinal))
            {
                value = arguments[++i];
            }
            else
            {
                settings.Errors.Add($"{flag} needs a value: {flag} {definition.Placeholder}.");
                continue;
            }

            settings.Add(definition, new SettingValue(value, flag));
        }
    }
}
