using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using OrleansStore.Files.Contents;
using OrleansStore.Http.Files;
using OrleansStore.S3.Errors;
using OrleansStore.S3.Exchanges;
using OrleansStore.S3.Lifecycle;

namespace OrleansStore.S3.Objects;

/// <summary>Returns an object, a range of it or one of its parts.</summary>
internal static class ReadHandler
{
    public static async Task GetAsync(S3Exchange exchange)
    {
        using var file = await exchange.OpenTargetAsync();
        var (offset, length) = await DescribeAsync(exchange, file);

        // The store limits transfers by their memory, so a download holds no admission slot.
        exchange.Request.Leave();

        // The response starts with the first verified piece, so an unreadable file still gets an error status.
        await using var pieces = file.ReadAsync(offset, length, exchange.Aborted).Select(Count).GetAsyncEnumerator(exchange.Aborted);
        if (await pieces.MoveNextAsync())
        {
            await FileSender.CopyAsync(exchange.Request, pieces, length);
        }

        ReadOnlyMemory<byte> Count(ReadOnlyMemory<byte> piece)
        {
            exchange.SentBytes += piece.Length;
            return piece;
        }
    }

    public static async Task HeadAsync(S3Exchange exchange)
    {
        using var file = await exchange.OpenTargetAsync();
        await DescribeAsync(exchange, file);
    }

    /// <summary>Sets the status and the headers, and returns the bytes that the response must have.</summary>
    private static async ValueTask<(long Offset, long Length)> DescribeAsync(S3Exchange exchange, OpenedFile opened)
    {
        var (file, response, conditions) = (opened.Info, exchange.Response, Conditions.Of(exchange.Headers));
        if (conditions.IsChanged(file))
        {
            throw Conditions.Unmet();
        }

        ObjectHeaders.WriteValidators(response.Headers, file);
        if (conditions.IsUnchanged(file))
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return default;
        }

        var range = exchange.Target.Number("partNumber", 1, FileLimits.MaxParts) is { } part
            ? await FindPartAsync(exchange, opened, part)
            : FindRange(exchange, file.Size);
        var (offset, length) = range ?? (0, file.Size);
        ObjectHeaders.Write(response.Headers, file, exchange.Target);
        response.ContentLength = length;
        if (!exchange.IsPublic)
        {
            ObjectLockHeaders.Write(response.Headers, file.Version);
            await ExpirationHeader.WriteAsync(exchange, file);
        }

        if (range is not null && length > 0)
        {
            response.StatusCode = StatusCodes.Status206PartialContent;
            response.Headers.ContentRange = string.Create(CultureInfo.InvariantCulture, $"bytes {offset}-{offset + length - 1}/{file.Size}");
        }

        // SDKs compare the checksum with the bytes that they receive.
        if (range is null && string.Equals(exchange.Headers["x-amz-checksum-mode"], "ENABLED", StringComparison.OrdinalIgnoreCase))
        {
            ObjectAttributes.WriteChecksum(response.Headers, file.Attributes);
        }

        return (offset, length);
    }

    /// <summary>Returns the requested range. As in S3, a malformed header or one with several ranges selects the whole object.</summary>
    private static (long Offset, long Length)? FindRange(S3Exchange exchange, long size)
    {
        var (headers, answer) = (exchange.Headers, exchange.Response.Headers);
        if (headers.Range.Count != 1 || !RangeHeaderValue.TryParse(headers.Range.ToString(), out var header) || header.Unit != "bytes"
            || header.Ranges.Count != 1 || (headers.IfRange.Count > 0 && headers.IfRange != answer.ETag && headers.IfRange != answer.LastModified))
        {
            return null;
        }

        var range = header.Ranges.First();
        var (first, last) = range.From is { } start ? (start, Math.Min(range.To ?? size, size - 1)) : (Math.Max(size - range.To!.Value, 0), size - 1);
        return first <= last
            ? (first, last - first + 1)
            : throw S3Error.InvalidRange.With($"The range {headers.Range} selects none of the {size} bytes of the object.");
    }

    private static async ValueTask<(long Offset, long Length)?> FindPartAsync(S3Exchange exchange, OpenedFile opened, int number)
    {
        if (exchange.Headers.Range.Count > 0)
        {
            throw S3Error.InvalidRequest.With("A request cannot have both a Range header and the parameter partNumber.");
        }

        var sizes = await ObjectAttributes.GetPartSizesAsync(opened, exchange.Aborted);
        exchange.Response.Headers["x-amz-mp-parts-count"] = ObjectAttributes.PartCountOf(opened.Info);
        return number <= sizes.Length
            ? (sizes.Take(number - 1).Sum(), sizes[number - 1])
            : throw S3Error.InvalidPart.With($"The object has no part {number}. Its last part is {sizes.Length}.");
    }
}
