using System.Globalization;
using System.Text;
using OrleansStore.Client.Pipeline;

namespace OrleansStore.Client.Transactions;

/// <summary>Combines an increment with what a round knows about its key, because a transaction changes each key only once.</summary>
/// <param name="place">The view by whose names the messages call keys.</param>
internal sealed class Increments(StorePlace place)
{
    /// <summary>Returns one increment with the effect and the bounds of two.</summary>
    public Operation Merge(Operation first, Operation second)
    {
        var (min, max) = (Int128.Max((Int128)first.Min + second.By, second.Min), Int128.Min((Int128)first.Max + second.By, second.Max));
        return min <= max ? Operation.Increment(first.Key, checked(first.By + second.By), (long)min, (long)max).In(first.Keyspace) : throw OutOfBounds(first);
    }

    /// <summary>Returns the put that an increment amounts to, for a record that may be missing.</summary>
    public Operation ToPut(Operation increment, StoreItem? item, RecordMetadata metadata)
    {
        var text = item?.GetText() ?? "0";
        if (!text.TrimStart('-').All(char.IsAsciiDigit) || !long.TryParse(text, CultureInfo.InvariantCulture, out var number))
        {
            throw new StoreException(
                ErrorCode.NotANumber, $"Key '{place.Localize(increment.Key)}' is not a whole number without spaces or a line end. Nothing was changed.");
        }

        var sum = (Int128)number + increment.By;
        var value = sum >= increment.Min && sum <= increment.Max ? sum.ToString(CultureInfo.InvariantCulture) : throw OutOfBounds(increment);
        return metadata.Put(increment.Key, Encoding.ASCII.GetBytes(value), item?.ContentType ?? TextKeyExtensions.TextContentType).In(increment.Keyspace);
    }

    private StoreException OutOfBounds(Operation increment) =>
        new(ErrorCode.PreconditionFailed, $"The increment would leave its bounds for key '{place.Localize(increment.Key)}'. Nothing was changed.");
}
