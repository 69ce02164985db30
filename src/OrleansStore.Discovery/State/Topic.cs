namespace OrleansStore.Discovery.State;

/// <summary>The subject of a query. It has an index, and a change wakes only the queries of the topics that it concerns.</summary>
internal readonly record struct Topic
{
    /// <summary>Every node, instance and check.</summary>
    public static readonly Topic Everything = new("*");

    /// <summary>Every node and instance, without the checks.</summary>
    public static readonly Topic Catalog = new("catalog");

    private readonly string _name;

    private Topic(string name) => _name = name;

    /// <summary>The instances of a service, their nodes, and the checks that count for them.</summary>
    public static Topic Service(string name) => new("service/" + RegistryKeys.Fold(name));

    /// <summary>A node with its instances and checks.</summary>
    public static Topic Node(string name) => new("node/" + RegistryKeys.Fold(name));

    public override string ToString() => _name;
}
