using System.Collections.Immutable;
using OrleansStore.Diagnostics;

namespace OrleansStore.Placement;

/// <summary>The validation rules for a topology. Every broken rule is reported with the offending value.</summary>
internal static class TopologyRules
{
    public static readonly StringComparer NameComparer = StringComparer.OrdinalIgnoreCase;

    /// <summary>Checks a draft by itself.</summary>
    public static ImmutableArray<string> Check(TopologyDraft draft)
    {
        var errors = ImmutableArray.CreateBuilder<string>();
        errors.Require(
            BucketCount.TryCreate(draft.BucketCount, out _),
            $"BucketCount={draft.BucketCount} must be a power of two in [{BucketCount.Min}, {BucketCount.Max}].");
        errors.Require(
            draft.ReplicationFactor is >= 1 and <= Topology.MaxReplicationFactor,
            $"ReplicationFactor={draft.ReplicationFactor} must be in [1, {Topology.MaxReplicationFactor}].");

        var datacenters = draft.Datacenters.IsDefault ? [] : draft.Datacenters;
        errors.Require(
            datacenters.Length is >= 1 and <= Topology.MaxDatacenters,
            $"There are {datacenters.Length} datacenters, but there must be 1 to {Topology.MaxDatacenters}.");

        CheckDatacenters(datacenters, errors);
        errors.Require(
            datacenters.IsEmpty || datacenters.Any(datacenter => !datacenter.IsDraining),
            $"All datacenters would be draining, but at least one must hold the buckets.");
        errors.Require(
            draft.PrimaryDatacenter == DatacenterId.None || datacenters.Any(datacenter => datacenter.Id == draft.PrimaryDatacenter && !datacenter.IsDraining),
            $"PrimaryDatacenter={draft.PrimaryDatacenter} is not one of the datacenters that hold buckets " +
            $"({string.Join(", ", datacenters.Where(datacenter => !datacenter.IsDraining).Select(datacenter => datacenter.Id))}).");

        return errors.ToImmutable();
    }

    /// <summary>Checks a draft as a replacement for <paramref name="current"/>.</summary>
    public static ImmutableArray<string> CheckSuccessor(Topology current, TopologyDraft draft)
    {
        var errors = Check(draft).ToBuilder();
        errors.Require(
            draft.BucketCount == current.BucketCount.Value,
            $"BucketCount={draft.BucketCount} cannot replace {current.BucketCount}: it is fixed when the store is created.");

        foreach (var datacenter in draft.Datacenters.IsDefault ? [] : draft.Datacenters)
        {
            var known = current.Find(datacenter.Id);
            if (known is null && datacenter.Id <= current.LastDatacenter)
            {
                errors.Add(
                    $"Datacenter {datacenter.Id} ({datacenter.Name}) needs a number above {current.LastDatacenter}, because lower numbers have been used.");
            }
            else if (known is null && current.Silos.Any(silo => silo.Id != silo.Datacenter && NameComparer.Equals(silo.Name, datacenter.Name)))
            {
                errors.Add($"The name {datacenter.Name} belongs to a silo.");
            }
            else if (known is not null && known.Name != datacenter.Name)
            {
                errors.Add(
                    $"Datacenter {datacenter.Id} is named {known.Name} and cannot be renamed to {datacenter.Name}, because certificates and folders carry " +
                    $"the name.");
            }
        }

        return errors.ToImmutable();
    }

    /// <summary>Checks silos by the rules of datacenters, with which they share numbers and names.</summary>
    public static ImmutableArray<string> CheckSilos(ImmutableArray<StoreSilo> silos, ImmutableArray<Datacenter> datacenters, SiloId last)
    {
        var errors = ImmutableArray.CreateBuilder<string>();
        var unfounded = datacenters.Where(each => !silos.Any(silo => silo.Id == each.Id && silo.Datacenter == each.Id));
        CheckDatacenters([.. silos.Select(static silo => new Datacenter(silo.Id, silo.Name) { Address = silo.Address }), .. unfounded], errors);
        errors.Require(silos.Length <= TopologySilos.MaxSilos, $"There are {silos.Length} silos, but at most {TopologySilos.MaxSilos} are allowed.");
        errors.Require(silos.All(silo => silo.Id <= last), $"A silo has a number above {last}, the highest one ever assigned.");
        return errors.ToImmutable();
    }

    private static void CheckDatacenters(ImmutableArray<Datacenter> datacenters, ImmutableArray<string>.Builder errors)
    {
        var ids = new HashSet<DatacenterId>();
        var names = new HashSet<string>(NameComparer);
        foreach (var datacenter in datacenters)
        {
            var (id, name, weight) = datacenter;
            if (id == DatacenterId.None)
            {
                errors.Add($"Datacenter {name} has the number 0, which is reserved.");
            }
            else if (!ids.Add(id))
            {
                errors.Add($"Two datacenters have the number {id}.");
            }

            if (!IsName(name))
            {
                errors.Add(
                    $"Datacenter {id} has the invalid name '{name}'. A name is 1 to {Datacenter.MaxNameLength} ASCII letters, digits, - and _, and starts " +
                    $"with a letter or digit.");
            }
            else if (!names.Add(name))
            {
                errors.Add($"Two datacenters have the name {name} (names are not case-sensitive).");
            }

            errors.Require(
                weight is >= 1 and <= Datacenter.MaxWeight,
                $"Datacenter {id} ({name}) has weight {weight}, but it must be in [1, {Datacenter.MaxWeight}].");

            if (datacenter.Region is { } region && !IsName(region))
            {
                errors.Add(
                    $"Datacenter {id} ({name}) has the invalid region '{region}'. A region is 1 to {Datacenter.MaxNameLength} ASCII letters, digits, - and " +
                    $"_, and starts with a letter or digit.");
            }

            if (datacenter.Address is { } address
                && (address.Length is < 1 or > Datacenter.MaxAddressLength || !address.All(static character => character is > ' ' and <= '~')))
            {
                errors.Add(
                    $"Datacenter {id} ({name}) has an address of {address.Length} characters; " +
                    $"it must be 1 to {Datacenter.MaxAddressLength} printable ASCII characters without spaces.");
            }
        }
    }

    public static bool IsName(string? name) =>
        name is { Length: >= 1 and <= Datacenter.MaxNameLength } &&
        char.IsAsciiLetterOrDigit(name[0]) &&
        name.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_');
}
