using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using OrleansStore.S3.Errors;

namespace OrleansStore.S3.Bodies;

/// <summary>A form that has been read up to its file. As in S3, fields after the file do not belong to the request.</summary>
/// <param name="Fields">The fields, which take the place of headers.</param>
/// <param name="File">The unread bytes of the file. Reading fails if the body ends before the next boundary.</param>
internal sealed record PostedForm(IHeaderDictionary Fields, Stream File)
{
    // The fields hold the signature, so these limits apply to a caller that is not yet known.
    private const int MaxFieldBytes = 20 * 1024;
    private const int MaxFields = 100;
    private const int MaxPartHeaderBytes = 2048;
    private const int MaxBoundaryLength = 70;
    private const int BufferBytes = 32 * 1024;

    /// <exception cref="S3Exception">The body is no form with a key and a file, or exceeds a limit.</exception>
    public static async Task<PostedForm> ReadAsync(HttpRequest request, TimeProvider time)
    {
        if (!MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
            || !type.MediaType.Equals("multipart/form-data", StringComparison.OrdinalIgnoreCase)
            || HeaderUtilities.RemoveQuotes(type.Boundary).Value is not { Length: > 0 and <= MaxBoundaryLength } boundary)
        {
            throw S3Error.MalformedPost.With("A POST to a bucket needs the Content-Type multipart/form-data with a boundary.");
        }

        using var timeout = new CancellationTokenSource(WireReader.StallTimeout, time);
        try
        {
            return await ReadFieldsAsync(new MultipartReader(boundary, request.Body, BufferBytes) { HeadersLengthLimit = MaxPartHeaderBytes }, timeout.Token);
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException)
        {
            throw S3Error.MalformedPost.With($"The body is not well-formed multipart/form-data. {failure.Message}");
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw S3Error.RequestTimeout.With($"The fields of the form did not arrive within {WireReader.StallTimeout.TotalSeconds} s.");
        }
    }

    private static async Task<PostedForm> ReadFieldsAsync(MultipartReader reader, CancellationToken cancellationToken)
    {
        var (fields, buffer, size) = (new HeaderDictionary(), new byte[MaxFieldBytes], 0);
        while (await reader.ReadNextSectionAsync(cancellationToken) is { } section)
        {
            var disposition = section.GetContentDispositionHeader();
            var name = disposition?.Name.Value ?? "";
            if (name.Equals("file", StringComparison.OrdinalIgnoreCase))
            {
                InsertFileName(fields, disposition!.FileName.Value?.Split('/', '\\')[^1] ?? "");
                return new PostedForm(fields, section.Body);
            }

            var length = await section.Body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);
            size += name.Length + length;
            if (size > MaxFieldBytes || fields.Count == MaxFields)
            {
                throw S3Error.MalformedPost.With($"A form may have {MaxFields} fields with {MaxFieldBytes} bytes before the field that is named file.");
            }

            fields[name] = name.Length > 0 && !fields.ContainsKey(name) && Utf8.IsValid(buffer.AsSpan(0, length))
                ? Encoding.UTF8.GetString(buffer, 0, length)
                : throw S3Error.MalformedPost.With("Each field of a form needs a name of its own, and a value in UTF-8.");
            if (fields["key"].ToString().Length > FileLimits.MaxPathBytes)
            {
                throw S3Error.KeyTooLong.With($"The field key has more than {FileLimits.MaxPathBytes} bytes.");
            }
        }

        throw S3Error.InvalidArgument.With("The form needs a field that is named file.");
    }

    private static void InsertFileName(HeaderDictionary fields, string fileName)
    {
        const string Variable = "${filename}";
        if (!fields.ContainsKey("key"))
        {
            throw S3Error.InvalidArgument.With("The form needs the field key before its file.");
        }

        if (fields.Sum(static field => field.Value.ToString().AsSpan().Count(Variable)) * fileName.Length > MaxFieldBytes)
        {
            throw S3Error.MalformedPost.With($"With the name of the file, the fields of the form would have more than {MaxFieldBytes} bytes.");
        }

        foreach (var (name, value) in fields.ToArray())
        {
            fields[name] = value.ToString().Replace(Variable, fileName, StringComparison.Ordinal);
        }
    }
}
