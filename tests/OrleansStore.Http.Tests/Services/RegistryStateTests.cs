using System.Text;
using OrleansStore.Discovery.Checks;
using OrleansStore.Discovery.Model;
using OrleansStore.Discovery.State;

namespace OrleansStore.Http.Tests.Services;

[Trait("Category", "Property")]
public sealed class RegistryStateTests
{
    private static readonly string[] Services = ["a", "A", "b", "c"];

    // Consul's issues 279, 300 and 2814: an answer changed while its index did not. Issue 3890: the index changed for other services.
    [Fact]
    public void Index_ChangesExactlyWhenTheInstancesOfItsServiceDo()
    {
        var (random, state) = (new Random(31), RegistryState.Empty);
        for (var revision = 2UL; revision < 3000; revision++)
        {
            var (node, id) = ($"n{random.Next(3)}", $"{random.Next(4)}");
            (RecordKind Kind, string Id, RegistryItem? Item) next = state.NodeOf(node).Node is null ? (RecordKind.Node, "", new RegistryNode(node, "x"))
                : random.Next(9) switch
                {
                    0 => (RecordKind.Node, "", new RegistryNode(node, "y")),
                    1 or 2 => (RecordKind.Instance, id, new ServiceInstance(id, Services[random.Next(4)])),
                    3 => (RecordKind.Instance, id, null),
                    4 or 5 => (RecordKind.Check, id, new HealthCheck(id, CheckKind.External) { InstanceId = random.Next(5) is < 4 and var n ? $"{n}" : "" }),
                    _ => (RecordKind.Check, id, null),
                };
            var changes = new RevisionChanges(
                new(revision), default, [Change(RegistryKeys.Of(node, next.Kind, next.Id), next.Item, revision), Change(RegistryKeys.Version, null, revision)]);

            var after = state.Apply(changes, []);

            foreach (var service in Services)
            {
                var topic = Topic.Service(service);
                Assert.Equal((revision, Describe(state, service) != Describe(after, service)), (revision, after.IndexOf(topic) > state.IndexOf(topic)));
                Assert.Equal(
                    after.Nodes.Values.Sum(each => each.Instances.Values.Count(one => one.Service.Equals(service, StringComparison.OrdinalIgnoreCase))),
                    after.EntriesOf(service).Length);
            }

            state = after;
        }
    }

    // A writer waits until the view has the revision of its node, and a restore may give that record the latest one.
    [Fact, Trait("Category", "Unit")]
    public void Listing_ReachesTheRevisionOfEveryNode()
    {
        var node = new RegistryNode("n", "a");
        RecordChange[] records = [Change(RegistryKeys.Of("n", RecordKind.Version), node, 9), Change(RegistryKeys.Version, node, 7)];

        Assert.Equal(new Revision(9), RegistryState.Empty.Apply(new(new(9), default, [.. records]), []).Revision);
    }

    [Fact, Trait("Category", "Unit")]
    public void StoredForm_NeverChanges()
    {
        const string Check = """
            {"id":"c","kind":2,"name":"","notes":"","instanceId":"1","status":3,"output":"","timeToLive":"00:00:10","target":"","interval":"00:00:00",
            "timeout":"00:00:00","method":"","headers":{},"body":"","skipTlsVerification":false,"disableRedirects":false,"successesBeforePassing":0,
            "failuresBeforeCritical":0,"deregisterAfter":"00:00:00"}
            """;
        const string Instance = """
            {"id":"1","service":"s","address":"","port":0,"datacenter":"","tags":[],"metadata":{},"taggedAddresses":{},"passingWeight":1,"warningWeight":1,
            "enableTagOverride":false}
            """;
        const string Node = """{"name":"n","address":"a","id":"","datacenter":"","metadata":{},"taggedAddresses":{},"isImplicit":false}""";
        RegistryItem[] items =
        [
            new HealthCheck("c", CheckKind.Ttl) { InstanceId = "1", TimeToLive = TimeSpan.FromSeconds(10) },
            new ServiceInstance("1", "s"),
            new RegistryNode("n", "a"),
        ];

        Assert.Equal(
            ((string[])[Check, Instance, Node]).Select(static json => json.ReplaceLineEndings("")),
            items.Select(static item => Encoding.UTF8.GetString(RegistryJson.Encode(item))));
        Assert.Equal("registry/nodes/n\0c1", RegistryKeys.Of("n", RecordKind.Check, "1").GetText());
        var longest = new string('x', RegistryLimits.MaxIdBytes);
        Assert.InRange(RegistryKeys.Session(longest, longest, default).Bytes.Length, 1, StoreLimits.MaxKeyBytes);
    }

    [Theory, Trait("Category", "Unit")]
    [InlineData(1, "Passing")]
    [InlineData(RegistryLimits.MaxAliasTargets, "Passing")]
    [InlineData(RegistryLimits.MaxAliasTargets + 1, "Critical")]
    public void CycleOfCriticalAliases_Recovers_UnlessItIsTooLong(int length, string expected)
    {
        var records = Enumerable.Range(0, length).SelectMany(i => new[]
        {
            Change(RegistryKeys.Of($"n{i}", RecordKind.Node), new RegistryNode($"n{i}", "a"), 2),
            Change(RegistryKeys.Of($"n{i}", RecordKind.Check, "c"), new HealthCheck("c", CheckKind.Alias) { AliasNode = $"N{(i + 1) % length}" }, 2),
        });
        var state = RegistryState.Empty.Apply(new(new(2), default, [.. records]), []);

        Assert.Equal(expected, AliasResults.Of(state, state.NodeOf("n0").Checks["c"]).Status.ToString());
    }

    private static string Describe(RegistryState state, string service) => string.Join(
        ';', state.EntriesOf(service).Select(static entry => string.Join(',', ((RegistryItem[])[entry.Node, entry.Instance, .. entry.Checks]).Select(
            static item => item.ModifyRevision))));

    private static RecordChange Change(StoreKey key, RegistryItem? item, ulong revision) => item is null
        ? new(RecordChangeKind.Delete, key, new(revision), null)
        : new(RecordChangeKind.Put, key, new(revision), new StoreRecord
        {
            Key = key,
            Value = RegistryJson.Encode(item),
            ValueBytes = 1,
            CreateRevision = new(revision),
            ModifyRevision = new(revision),
            Version = 1,
        });
}
