using OrleansStore.Placement;
using OrleansStore.S3.Authentication;

namespace OrleansStore.Silo.Settings;

/// <summary>Reads the settings of the S3 front.</summary>
internal static class S3Binder
{
    private const int MaxKeyLength = 128;

    /// <summary>Gives each datacenter an S3 front if <c>--s3</c> is set. They listen on adjacent ports.</summary>
    public static List<DatacenterSettings> Bind(RawSettings raw, List<DatacenterSettings> datacenters)
    {
        var key = ReadKey(raw);
        return FrontPorts.Bind(raw, SettingDefinitions.S3, datacenters, (each, address) => each with { S3 = new(address, key) });
    }

    // The messages name only the source of the value, because it contains the secret.
    private static S3RootKey? ReadKey(RawSettings raw)
    {
        if (raw.Find(SettingDefinitions.S3Key) is not { } value)
        {
            return null;
        }

        if (raw.Find(SettingDefinitions.S3) is null)
        {
            raw.Errors.Add($"{value.Source} needs {SettingDefinitions.S3.Flag} {SettingDefinitions.S3.Placeholder}.");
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
