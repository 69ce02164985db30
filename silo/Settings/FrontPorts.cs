using System.Net;

namespace OrleansStore.Silo.Settings;

/// <summary>Assigns the ports of a front to the datacenters of the process.</summary>
internal static class FrontPorts
{
    /// <summary>Gives the datacenters adjacent ports, beginning with the one in a setting. Changes nothing if the setting is absent or invalid.</summary>
    /// <param name="raw">The raw values. Errors are added to this object.</param>
    /// <param name="setting">The setting with the first address.</param>
    /// <param name="datacenters">The datacenters.</param>
    /// <param name="assign">Returns the settings of a datacenter with its address.</param>
    public static List<DatacenterSettings> Bind(
        RawSettings raw, SettingDefinition setting, List<DatacenterSettings> datacenters, Func<DatacenterSettings, IPEndPoint, DatacenterSettings> assign)
    {
        if (new ValueReader(raw).Address(setting) is not { } first)
        {
            return datacenters;
        }

        var last = first.Port + datacenters.Count - 1;
        if (last > IPEndPoint.MaxPort)
        {
            raw.Errors.Add($"{raw.Find(setting)} names the first of {datacenters.Count} ports, but the highest port is {IPEndPoint.MaxPort}.");
            return datacenters;
        }

        raw.Errors.AddRange(datacenters
            .SelectMany(each => each.Ports
                .Where(port => port.Address is { Port: > 0 } used && used.Address.Equals(first.Address) && used.Port >= first.Port && used.Port <= last)
                .Select(port => $"{raw.Find(setting)} needs the port {port.Address!.Port}, on which {each.Datacenter} serves {port.Protocol}."))
            .Take(1));
        return [.. datacenters.Select((each, i) => assign(each, new IPEndPoint(first.Address, first.Port == 0 ? 0 : first.Port + i)))];
    }
}
