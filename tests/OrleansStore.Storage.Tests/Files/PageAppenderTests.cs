using OrleansStore.Storage.Files;
using OrleansStore.Storage.Testing;

namespace OrleansStore.Storage.Tests.Files;

public sealed class PageAppenderTests
{
    [Fact, Trait("Category", "Property")]
    public async Task Append_WritesEachByteOnce_AndOnlyWholePagesBeforeTheEnd()
    {
        var random = new Prng(11);
        for (var round = 0; round < 60; round++)
        {
            var (start, data) = (random.Next(NativeCache.PageBytes), random.NextBytes(random.Next(round % 10 == 0 ? 3_000_000 : 30_000)));
            using var file = new MemoryStream();
            var appender = new PageAppender(
                (offset, bytes) =>
                {
                    Assert.Equal((file.Length, 0), (offset, offset % NativeCache.PageBytes));
                    return file.WriteAsync(bytes);
                },
                start);

            for (var rest = data.AsMemory(); !rest.IsEmpty;)
            {
                var count = random.Next(Math.Min(rest.Length, data.Length / 2) + 2) % (rest.Length + 1);
                await appender.AppendAsync(rest[..count], hasMore: random.Next(3) > 0);
                rest = rest[count..];
            }

            await appender.FinishAsync();
            Assert.Equal([.. new byte[start], .. data], file.ToArray());
        }
    }
}
