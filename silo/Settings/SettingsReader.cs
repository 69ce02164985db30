using System.Collections;
using System.Reflection;

namespace OrleansStore.Silo.Settings;

/// <summary>Reads the settings. A flag overrides an environment variable, and a variable overrides a file.</summary>
internal static class SettingsReader
{
    /// <summary>Reads and checks all settings.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="variables">The environment.</param>
    /// <param name="file">The path of <c>appsettings.json</c>; it need not exist.</param>
    public static SettingsReading Read(IReadOnlyList<string> arguments, IDictionary variables, string file)
    {
        if (CommandLine.IsHelpRequested(arguments))
        {
            return new SettingsReading(null, null, HelpText.Create());
        }

        if (CommandLine.IsVersionRequested(arguments))
        {
            return new SettingsReading(null, null, $"OrleansStore {Version()}");
        }

        var raw = new RawSettings();
        CommandLine.Read(arguments, raw);
        EnvironmentVariables.Read(variables, raw);
        if (raw.Find(SettingDefinitions.Config) is { } named)
        {
            SettingsFile.Read(named, raw);
        }

        SettingsFile.Read(file, raw);
        var settings = new SettingsBinder(raw).Bind() with { Tracing = TracingBinder.Bind(raw, variables) };
        var reading = raw.Errors.Count == 0 ? new SettingsReading(settings, null, null) : new SettingsReading(null, Complain(raw.Errors), null);
        var report = raw.Errors.Count == 0 && arguments.Contains(CommandLine.CheckFlag) ? SettingsReport.Create(raw, settings) : null;
        return reading with { Report = report, Warnings = raw.Warnings, LacksFile = raw.LacksFile };
    }

    private static string Complain(List<string> errors) => errors.Count == 1
        ? $"{errors[0]} See --help."
        : $"{errors.Count} errors in the settings (see --help):{string.Concat(errors.Select(error => $"{Environment.NewLine}- {error}"))}";

    // Without the hash of the commit, which builds append after a plus sign.
    private static string Version() =>
        typeof(SettingsReader).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];
}
