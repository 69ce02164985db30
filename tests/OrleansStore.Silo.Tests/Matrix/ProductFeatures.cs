using System.Reflection;
using OrleansStore.Buckets.StateMachine;
using OrleansStore.Datacenters;
using OrleansStore.Silo.Settings;

namespace OrleansStore.Silo.Tests.Matrix;

/// <summary>Reads the places in the product to which a new kind of data or a new mechanism adds a member.</summary>
internal static class ProductFeatures
{
    private const BindingFlags Statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>The members that need neither a row nor a column.</summary>
    public static readonly (string Reason, string[] Features)[] Unrelated =
    [
        ("It only reads the services.", ["Front.DNS"]),
        ("It lasts for seconds or minutes after a request, and holds no data of a client.", ["ContentKind.Pin", "ContentKind.Receipt", "LockDelay.Tag"]),
        ("It acts on requests or log entries, whatever they hold.", ["KeyspacePolicy.Acknowledge", "KeyspacePolicy.QuotaRequests", "DatacenterOptions.Router"]),
        ("It chooses the replica that answers a read, whatever is read.", ["KeyspacePolicy.Reads"]),
        ("It limits the past, and no present data.", ["KeyspacePolicy.HistoryBytes"]),
        ("It applies only to blocks.", ["KeyspacePolicy.FileCopies", "KeyspacePolicy.Compression"]),
        ("It chooses where the same logs, snapshots and blocks are kept.", ["DatacenterOptions.DataDirectory", "DatacenterOptions.Postgres"]),
        ("It protects or times the connections between datacenters.", ["DatacenterOptions.Security", "DatacenterOptions.Links"]),
        ("It names the members of the store.", ["DatacenterOptions.Datacenter", "DatacenterOptions.Datacenters", "DatacenterOptions.Join"]),
        ("It lays out a new store.", ["DatacenterOptions.BucketCount", "DatacenterOptions.Primary"]),
    ];

    public static IEnumerable<string> List()
    {
        MemberInfo[] members =
        [
            .. ValuesOf<NamespaceId>(), .. ValuesOf<ContentKind>(), .. ValuesOf<RecordOwnerKind>(), .. ValuesOf<CredentialKind>(),
            .. KeyTagsOf(typeof(LockToken).Assembly), .. KeyTagsOf(typeof(BucketState).Assembly),
            .. typeof(KeyspacePolicy).GetProperties(), .. typeof(DatacenterOptions).GetProperties(),
        ];
        var ports = SettingsReader.Read([], new Dictionary<string, string>(), "no-settings.json").Settings!.Datacenters[0].Ports;
        return members.Select(static member => $"{member.DeclaringType!.Name}.{member.Name}").Concat(ports.Select(static port => $"Front.{port.Protocol}"));
    }

    private static IEnumerable<FieldInfo> ValuesOf<T>() => typeof(T).GetFields(Statics).Where(static field => field.FieldType == typeof(T));

    /// <summary>Finds the constants with which types reserve a first byte of the keys in the system namespace.</summary>
    private static IEnumerable<FieldInfo> KeyTagsOf(Assembly assembly) =>
        assembly.GetTypes().SelectMany(static type => type.GetFields(Statics)).Where(static field => field.Name == "Tag" && field.FieldType == typeof(byte));
}
