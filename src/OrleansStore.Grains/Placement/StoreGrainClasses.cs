using System.Reflection;
using Orleans.Serialization.Configuration;
using OrleansStore.Grains.Placement;

[assembly: TypeManifestProvider(typeof(StoreGrainClasses))]

namespace OrleansStore.Grains.Placement;

/// <summary>Keeps the grain classes of the store out of Orleans' automatic discovery, so that only <c>AddOrleansStore</c> registers them.</summary>
/// <remarks>
/// Orleans assumes that a silo can host every grain class of every assembly that it references. It would then place buckets, routers and watches on
/// silos of the same application that do not run the store.
/// </remarks>
internal sealed class StoreGrainClasses : TypeManifestProviderBase
{
    private static readonly Assembly Own = typeof(StoreGrainClasses).Assembly;

    /// <summary>The grain classes of this assembly. Generated proxies also implement the grain interfaces, but do not derive from Grain.</summary>
    public static IEnumerable<Type> All =>
        Own.GetTypes().Where(static type => type is { IsClass: true, IsAbstract: false } && type.IsAssignableTo(typeof(Grain)));

    protected override void ConfigureInner(TypeManifestOptions options)
    {
        // The generated provider of this assembly adds the classes. It runs only once, so running it here makes the order of providers irrelevant.
        foreach (var provider in Own.GetCustomAttributes<TypeManifestProviderAttribute>())
        {
            ((ITypeManifestProvider)Activator.CreateInstance(provider.ProviderType)!).Configure(options);
        }

        options.InterfaceImplementations.ExceptWith(All);
    }
}
