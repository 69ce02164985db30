using System.Text;
using OrleansStore.Placement;
using OrleansStore.S3.Authentication;
using OrleansStore.S3.Targets;

namespace OrleansStore.Silo.Settings;

/// <summary>Reads the settings of the S3 front.</summary>
internal static class S3Binder
{
    private const int MaxKeyLength = 128;
    private const int MaxDomains = 64;
    private const int MaxPublicBuckets = 256;

    /// <summary>Gives each datacenter an S3 front if <c>--s3</c> is set. They listen on adjacent ports.</summary>
    public static List<DatacenterSettings> Bind(RawSettings raw, List<DatacenterSettings> datacenters)
    {
        var (key, domains, buckets) = (ReadKey(raw), ReadDomains(raw), ReadPublicBuckets(raw));
        return FrontPorts.Bind(raw, SettingDefinitions.S3, datacenters, (each, address) => each with { S3 = new(address, key, domains, buckets) });
    }

    private static string[] ReadDomains(RawSettings raw)
    {
        if (FindDependent(raw, SettingDefinitions.S3Domain) is not { } value)
        {
            return [];
        }

        var names = value.Text.Split(',', StringSplitOptions.TrimEntries);
        if (names.Length > MaxDomains || !names.All(static name => Ascii.IsValid(name) && Uri.CheckHostName(name) == UriHostNameType.Dns))
        {
            raw.Errors.Add($"{value.Source} is not valid: it must list up to {MaxDomains} host names such as s3.example.com, without a scheme, port or '*'.");
        }

        return names;
    }

    private static string[] ReadPublicBuckets(RawSettings raw)
    {
        if (FindDependent(raw, SettingDefinitions.S3PublicBuckets) is not { } value)
        {
            return [];
        }

        // A prefix is valid if letters can complete it to a name.
        var names = value.Text.Split(',', StringSplitOptions.TrimEntries);
        if (names.Length > MaxPublicBuckets || !names.All(static name => ObjectName.IsValidBucket(name is [.. var prefix, '*'] ? prefix + "abc" : name)))
        {
            raw.Errors.Add($"{value.Source} is not valid: it must list up to {MaxPublicBuckets} bucket names or prefixes, such as photos,site-*.");
        }

        return names;
    }

    private static SettingValue? FindDependent(RawSettings raw, SettingDefinition setting)
    {
        if (raw.Find(setting) is { } value && raw.Find(SettingDefinitions.S3) is null)
        {
            raw.Errors.Add($"{value.Source} needs {SettingDefinitions.S3.Flag} {SettingDefinitions.S3.Placeholder}.");
        }

        return raw.Find(setting);
    }

    // The messages name only the source of the value, because it contains the secret.
    private static S3RootKey? ReadKey(RawSettings raw)
    {
        if (FindDependent(raw, SettingDefinitions.S3Key) is not { } value)
        {
            return null;
        }

        if (value.Text.Split(':') is [{ Length: > 0 and <= MaxKeyLength } id, { Length: > 0 and <= MaxKeyLength } secret, .. { Length: <= 1 } keyspace]
            && id.All(static character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.' or '@')
            && keyspace.All(static name => Keyspace.IsName(name)))
        {
            return new S3RootKey(id, secret, keyspace.FirstOrDefault(Keyspace.DefaultName));
        }

        raw.Errors.Add(
            $"{value.Source} is not valid: it must be ID:SECRET or ID:SECRET:KEYSPACE. The id has 1 to {MaxKeyLength} ASCII letters, digits and the " +
            $"characters -_.@, and the secret has 1 to {MaxKeyLength} characters and no colon.");
        return null;
    }
}
