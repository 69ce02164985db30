using System.Globalization;
using OrleansStore.Cli.Rendering;
using OrleansStore.Client.Http.Answers;
using OrleansStore.Contract;
using OrleansStore.Storage.Space;

namespace OrleansStore.Cli.Encryption;

/// <summary>Formats the encryption status of a silo for people.</summary>
internal static class EncryptionText
{
    public static IEnumerable<string> Describe(EncryptionAnswer status, bool namesSilos)
    {
        // A founding silo has the name of its datacenter, but does not speak for its siblings.
        List<string> lines = [$"{(namesSilos ? "silo " : "")}{status.Datacenter}: {Summarize(status)}"];
        if (status.Keys.Count > 0)
        {
            lines.Add($"  master key {status.MasterKey}{(status.NextRotation is { } next ? $"; the next rotation is due at {Format(next)}" : "")}");
            lines.AddRange(Tabulate(status).Lines().Select(static line => $"  {line}"));
        }

        if (status.PlaintextBlocks > 0)
        {
            lines.Add($"  blocks of files in plaintext: {status.PlaintextBlocks}");
        }

        if (status.Problem is { } problem)
        {
            lines.Add($"  problem: {problem}");
        }

        return lines.Select(TerminalText.Plain);
    }

    private static string Summarize(EncryptionAnswer status) => status.State switch
    {
        EncryptionAnswer.Off => "not encrypted",
        EncryptionAnswer.Starting => "starting; it has a master key, but has not opened its storage yet",
        EncryptionAnswer.Encrypting => "encrypting; new data is encrypted, and older data is being rewritten",
        EncryptionAnswer.Rotating => "rotating; all data is encrypted, and the data of older keys is being rewritten",
        _ => status.State,
    };

    private static TextTable Tabulate(EncryptionAnswer status)
    {
        var table = new TextTable("data key", "created", "#stored");
        if (status.State == EncryptionAnswer.Encrypting)
        {
            table.Add("plaintext", "", ByteText.Of(status.PlaintextBytes ?? 0));
        }

        foreach (var key in status.Keys)
        {
            table.Add(key == status.Keys[^1] ? $"{key.Id} (current)" : $"{key.Id}", Format(key.Created), ByteText.Of(key.Bytes));
        }

        return table;
    }

    private static string Format(WallTime time) =>
        time.ToOffset().UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
