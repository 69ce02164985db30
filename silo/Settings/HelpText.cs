using System.Text;

namespace OrleansStore.Silo.Settings;

/// <summary>The output of <c>--help</c>.</summary>
internal static class HelpText
{
    private const int DescriptionColumn = 30;

    /// <summary>Builds the text.</summary>
    public static string Create()
    {
        var text = new StringBuilder();
        text.AppendLine("OrleansStore: a key-value store that spans several datacenters. Without flags, it runs dc1, dc2 and dc3 in this process.")
            .AppendLine();
        foreach (var definition in SettingDefinitions.All)
        {
            text.AppendLine($"  {$"{definition.Flag} {definition.Placeholder}".PadRight(DescriptionColumn)} {definition.Description}");
        }

        text.AppendLine($"  {CommandLine.CheckFlag.PadRight(DescriptionColumn)} Check and print the settings, without secrets, and do not start.");
        text.AppendLine($"  {"--help, -h, -?".PadRight(DescriptionColumn)} Show this help.");
        text.AppendLine($"  {"--version".PadRight(DescriptionColumn)} Show the version.").AppendLine();
        text.AppendLine(
            "Every flag can also be set as an environment variable (--http-port is ORLEANSSTORE__HTTPPORT), or in the OrleansStore section of the");
        text.AppendLine("appsettings.json next to the program (HttpPort). A flag overrides a variable, and a variable overrides a file.").AppendLine();
        text.AppendLine("Examples");
        text.AppendLine("  ostore-server");
        text.AppendLine("  ostore-server --data /var/lib/orleansstore --http-port 8001");
        text.AppendLine("  ostore-server --datacenter dc1 --http 127.0.0.1:5101");
        text.AppendLine("  ostore-server --engine embedded --datacenter dc1 --http 127.0.0.1:5101 --peers dc1=127.0.0.1:5201,dc2=127.0.0.1:5202").AppendLine();
        text.Append("Exit codes: 0 stopped by Ctrl-C or SIGTERM, 1 failed, 2 bad settings, 3 data folder in use, 4 damaged data, 5 out of memory.");
        return text.ToString();
    }
}
