namespace OrleansStore.Silo.Settings;

/// <summary>The output of <c>--check</c>: each given setting with its source, and the result for each datacenter.</summary>
internal static class SettingsReport
{
    private const int ValueColumn = 26;

    /// <summary>Describes valid settings, without their secrets.</summary>
    public static string Create(RawSettings raw, SiloSettings settings) => string.Join(
        Environment.NewLine,
        [
            .. DescribeGiven(raw),
            .. settings.Datacenters.SelectMany(datacenter => Describe(datacenter, settings.DataDirectory)),
            "The settings are valid. Those that are not listed have the defaults that --help shows.",
        ]);

    private static IEnumerable<string> DescribeGiven(RawSettings raw)
    {
        foreach (var definition in SettingDefinitions.All)
        {
            if (raw.Find(definition) is { } value)
            {
                var source = value.File ?? (value.Source == definition.Flag ? "the command line" : value.Source);
                yield return Line(definition.Flag, $"{(definition.IsSecret ? "(hidden)" : value.Text)}  (from {source})");
            }
        }
    }

    private static IEnumerable<string> Describe(DatacenterSettings datacenter, string? data)
    {
        yield return $"{datacenter.Datacenter} on the {datacenter.EngineName} engine:";
        foreach (var (protocol, address) in datacenter.Ports.Where(static port => port.Address is not null))
        {
            yield return Line($"  {protocol}", $"{address}");
        }

        yield return Line("  data", data is null ? "PostgreSQL" : Path.GetFullPath(Path.Combine(data, datacenter.Datacenter)));
        yield return Line("  TLS for clients", OnOrOff(datacenter.Tls is not null));
        yield return Line("  TLS for peers", OnOrOff(datacenter.Options.Security.IsTls));
        yield return Line("  encryption at rest", OnOrOff(datacenter.Options.Encryption.IsOn));
    }

    private static string OnOrOff(bool isOn) => isOn ? "on" : "off";

    private static string Line(string name, string value) => $"{name,-ValueColumn} {value}";
}
