using System.Text;
using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Sessions;
using OrleansStore.Storage.Encryption;
using OrleansStore.Storage.Files;

namespace OrleansStore.Cli.Encryption;

/// <summary>Creates a file with a new master key.</summary>
internal static class MasterKeyFile
{
    /// <summary>Writes a file that only its owner can read. It is durable on completion, because encrypted data may be written right afterwards.</summary>
    /// <returns>The fingerprint of the key.</returns>
    /// <exception cref="FailureException">The file exists.</exception>
    public static async Task<string> CreateAsync(string path)
    {
        if (Path.Exists(path))
        {
            throw new FailureException(new Failure(
                ExitCode.PreconditionFailed,
                "exists",
                $"{path} already exists and was not changed. Data that is encrypted with its key would be lost without it.",
                "To change the master key, create another file and put its key on the first line of this one, above the old key."));
        }

        var key = MasterKeys.NewKey();
        PrivateFile.Create(path, key + "\n");
        await new LocalFileSystem().SyncDirectoryAsync(Path.GetDirectoryName(Path.GetFullPath(path))!);
        return MasterKeys.Parse(Encoding.ASCII.GetBytes(key), path).CurrentId;
    }
}
