using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using OrleansStore.Datacenters.Identity;
using OrleansStore.Datacenters.Topologies;

namespace OrleansStore.Datacenters.Access;

/// <summary>Refuses to start a process that would expose the store, or its tokens, to other machines without the operator's choice.</summary>
internal static class ExposureCheck
{
    /// <summary>Checks the settings against a data folder that need not be locked. A database is checked when it is opened.</summary>
    /// <inheritdoc cref="Require" path="/exception"/>
    public static void RequireOfFolder(DatacenterOptions options)
    {
        if (options.Postgres is null)
        {
            Require(options, FormationRecord.Peek(options.DataDirectory, options.Datacenter));
        }
    }

    /// <exception cref="ArgumentException">The process must not start. The message names the remedies.</exception>
    public static void Require(DatacenterOptions options, FormationRecord? stored)
    {
        var access = options.Access;
        var topology = stored is { IsTopologyOfStore: true } ? stored.Topology : options.Join is { } join ? TopologyText.Read(join) : null;
        if (access.Mode == AccessMode.On || topology?.AccessMode == AccessMode.On)
        {
            if (access.FindGaps(options.Security).FirstOrDefault() is { } gap)
            {
                throw new ArgumentException($"{options.Datacenter} cannot start, because the store has access control on, but {gap}");
            }
        }
        else if (access.NeedsModeOn)
        {
            throw new ArgumentException(
                $"{options.Datacenter} did not start, because access control is not on, and everyone who reaches {access.ExposedAt?.ToString() ?? "it"} " +
                "could use the store. This command writes the settings of a new, secured store, and prints how to start it:\n" +
                $"  ostore init store{string.Concat(ListMachines(options).Select(static each => $" --datacenter {each.Name}={each.Host}"))}\n" +
                "To secure this store instead, start it with certificates and --access on. To let everyone in, start it with --access off. " +
                "An application sets Access.Mode in the options of the store.");
        }
    }

    private static IEnumerable<(string Name, string Host)> ListMachines(DatacenterOptions options) => options.Addresses
        .Where(each => each.Key != options.Datacenter && options.Datacenters.Contains(each.Key) && each.Value is [{ IsLoopback: false }, ..])
        .Select(static each => (each.Key, each.Value[0].Host))
        .Prepend((options.Datacenter, options.Access.ExposedAt?.Host is { } host and not ("0.0.0.0" or "::") ? host : FindOwnHost()));

    private static string FindOwnHost() => NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(static each => each.GetIPProperties().UnicastAddresses)
        .Select(static each => each.Address)
        .FirstOrDefault(static address => address.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(address))?.ToString() ?? "localhost";
}
