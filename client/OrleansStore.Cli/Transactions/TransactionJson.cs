using OrleansStore.Cli.Keys;
using OrleansStore.Cli.Options;
using OrleansStore.Contract;

namespace OrleansStore.Cli.Transactions;

/// <summary>Reads a transaction in the format of the HTTP API. Keys and durations may also be written as on the command line.</summary>
internal static class TransactionJson
{
    /// <exception cref="UsageException">The text is not a valid transaction. The message names the position.</exception>
    public static ParsedTransaction Read(ReadOnlyMemory<byte> text)
    {
        try
        {
            var (transaction, places, _, _) = new TransactionReader(StoreLimits.MaxValueBytes, ParseKey, ParseTimeToLive).Read(text.Span);
            return transaction.UsesLocks
                ? throw new MalformedJsonException("ostore does not read lock tokens from a file. Remove this member.", "/lock")
                : new ParsedTransaction(transaction, places);
        }
        catch (MalformedJsonException e)
        {
            // The pointer /then/0/put is shown as then[0].put.
            var place = string.Concat(e.Pointer.Split('/').Skip(1).Select(static name => char.IsAsciiDigit(name[0]) ? $"[{name}]" : $".{name}"));
            throw new UsageException($"The transaction is invalid{(place is ['.', .. var rest] ? $" at {rest}" : "")}: {e.Message}", e);
        }
    }

    private static StoreKey ParseKey(string text)
    {
        try
        {
            return KeyText.Parse(text);
        }
        catch (UsageException e)
        {
            throw new MalformedJsonException(e.Message);
        }
    }

    private static Expiry ParseTimeToLive(string text) => DurationOption.TryParseTimeToLive(text, out var time)
        ? Expiry.After(time)
        : throw new MalformedJsonException($"ttl is '{text}'. It must be a duration such as 30s or 10m, or never.");
}
