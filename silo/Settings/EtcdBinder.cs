using OrleansStore.Placement;

namespace OrleansStore.Silo.Settings;

/// <summary>Reads the settings of the etcd front.</summary>
internal static class EtcdBinder
{
    private const string DefaultKeyspace = "etcd";

    /// <summary>Gives each datacenter an etcd front if <c>--etcd</c> is set. They listen on adjacent ports.</summary>
    public static List<DatacenterSettings> Bind(RawSettings raw, List<DatacenterSettings> datacenters)
    {
        var keyspace = raw.Find(SettingDefinitions.EtcdKeyspace);
        if (keyspace is not null && raw.Find(SettingDefinitions.Etcd) is null)
        {
            raw.Errors.Add($"{keyspace} needs {SettingDefinitions.Etcd.Flag} {SettingDefinitions.Etcd.Placeholder}.");
        }

        if (keyspace is { Text: var text } && (text == Keyspace.DefaultName || !Keyspace.IsName(text)))
        {
            raw.Errors.Add($"{keyspace} is not valid: it must be the name of a keyspace other than {Keyspace.DefaultName}, such as {DefaultKeyspace}.");
        }

        var name = keyspace?.Text ?? DefaultKeyspace;
        return FrontPorts.Bind(raw, SettingDefinitions.Etcd, datacenters, (each, address) => each with { Etcd = new(address, name) });
    }
}
