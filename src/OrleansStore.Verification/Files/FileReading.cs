namespace OrleansStore.Verification.Files;

/// <summary>Finds the content of an open file from the headers of its segments, and compares every byte that it reads.</summary>
internal static class FileReading
{
    /// <summary>Reads the whole file.</summary>
    /// <exception cref="InvalidDataException">The bytes are not those of any puts and appends.</exception>
    public static async Task<(FileContent Content, int Bytes)> ReadAllAsync(IFileReader file)
    {
        var bytes = await ReadExactlyAsync(file, 0, checked((int)file.Info.Size));
        var content = await FindContentAsync(file.Info.Size, offset => Task.FromResult(FileSegment.ReadHeader(bytes.AsSpan((int)offset))));
        Compare(content, 0, bytes);
        return (content, bytes.Length);
    }

    /// <summary>Reads the header of each segment as a range, and then a random range.</summary>
    /// <exception cref="InvalidDataException">The bytes are not those of any puts and appends.</exception>
    public static async Task<(FileContent Content, int Bytes)> ReadRangeAsync(IFileReader file, IRandomSource random)
    {
        var content = await FindContentAsync(
            file.Info.Size, async offset => FileSegment.ReadHeader(await ReadExactlyAsync(file, offset, FileSegment.HeaderBytes)));
        var start = random.Next((int)content.Size);
        var bytes = await ReadExactlyAsync(file, start, 1 + random.Next((int)content.Size - start));
        Compare(content, start, bytes);
        return (content, bytes.Length);
    }

    private static async Task<FileContent> FindContentAsync(long size, Func<long, Task<FileSegment>> readHeader)
    {
        FileContent? content = null;
        do
        {
            var offset = content?.Size ?? 0;
            var segment = size - offset < FileSegment.HeaderBytes ? default : await readHeader(offset);
            content = segment.Id > 0 && segment.Length >= FileSegment.HeaderBytes && segment.Length <= size - offset
                ? new FileContent(content, segment)
                : throw new InvalidDataException($"the bytes at {offset} of {size} do not begin a put or an append that fits into the file");
        }
        while (content.Size < size);
        return content;
    }

    private static async Task<byte[]> ReadExactlyAsync(IFileReader file, long offset, int count)
    {
        var bytes = await file.ReadAsync(offset, count);
        return bytes.Length == count ? bytes : throw new InvalidDataException($"a read of {count} bytes at {offset} returned {bytes.Length}");
    }

    private static void Compare(FileContent content, long offset, byte[] bytes)
    {
        if (content.FindWrongByte(offset, bytes) is { } wrong)
        {
            throw new InvalidDataException($"byte {wrong} of {content} is wrong in a read of {bytes.Length} bytes at {offset}");
        }
    }
}
