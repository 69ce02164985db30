using System.Text.RegularExpressions;
using OrleansStore.Storage.Encryption;

namespace OrleansStore.Datacenters.Encryption;

/// <summary>Gets the master keys from the file or command that the options name. One caller at a time.</summary>
internal sealed partial class MasterKeySource(EncryptionOptions options, string datacenter, TimeProvider time)
{
    // The keys from a pipe, which can be read only once.
    private MasterKeys? _piped;

    /// <summary>Whether the source is a regular file, which is cheap enough to poll. Valid after the first read.</summary>
    public bool IsRegularFile => options.KeyFile is not null && _piped is null;

    /// <exception cref="MasterKeyException">The source cannot be read, or does not hold master keys.</exception>
    public async Task<MasterKeys> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return _piped ?? (options.KeyFile is { } path ? ReadFile(path) : await RunCommandAsync(options.KeyCommand!, cancellationToken));
        }
        catch (IOException reason)
        {
            if (options.KeyFile is { } name && KeyText().IsMatch(name))
            {
                throw new MasterKeyException($"The encryption key file of {datacenter} is set to a key, but must be the name of a file that holds the key.");
            }

            var source = options.KeyFile is { } path ? $"file {Path.GetFullPath(path)}" : "command";
            throw new MasterKeyException($"{datacenter} cannot get its master key from the encryption key {source}: {reason.Message.TrimEnd('.')}.", reason);
        }
        catch (FormatException reason)
        {
            throw new MasterKeyException($"{reason.Message.TrimEnd('.')}.", reason);
        }
    }

    private MasterKeys ReadFile(string path)
    {
        var (content, isRegular) = KeyFile.Read(path, MasterKeys.MaxTextBytes);
        var keys = Parse(content, $"The encryption key file {Path.GetFullPath(path)}");
        _piped = isRegular ? null : keys;
        return keys;
    }

    private async Task<MasterKeys> RunCommandAsync(string command, CancellationToken cancellationToken) => Parse(
        await KeyCommand.RunAsync(command, datacenter, MasterKeys.MaxTextBytes, options.KeyCommandTimeout, time, cancellationToken),
        $"The output of the encryption key command of {datacenter}");

    private static MasterKeys Parse(byte[] text, string source)
    {
        try
        {
            return MasterKeys.Parse(text, source);
        }
        finally
        {
            Array.Clear(text);
        }
    }

    [GeneratedRegex("^([A-Za-z0-9+/]{43}=|[0-9A-Fa-f]{64})$")]
    private static partial Regex KeyText();
}
