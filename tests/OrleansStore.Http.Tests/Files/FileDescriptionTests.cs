namespace OrleansStore.Http.Tests.Files;

[Trait("Category", "Integration")]
public sealed class FileDescriptionTests(FileStore store) : IClassFixture<FileStore>
{
    [Theory]
    [InlineData("info")]
    [InlineData("blocks")]
    public async Task ListedText_LeadsToTheFile_WhenAClientEncodesIt(string view)
    {
        await store.PutAsync($"described-{view}/a%20b/100%25", FileStore.RandomBytes(2 * FileStore.BlockBytes));
        var directory = (string)(await store.Host.GetAsync($"/v1/files?prefix=described-{view}/&delimiter=/")).Json["prefixTexts"]![0]!;
        var path = (string)(await store.Host.GetAsync($"/v1/files?prefix={Uri.EscapeDataString(directory)}")).Json["items"]![0]!["pathText"]!;

        var reply = await store.Host.GetAsync($"/v1/keyspaces/default/file-{view}/{Uri.EscapeDataString(path)}");

        Assert.Equal((200, (await store.Host.GetAsync($"/v1/files/{Uri.EscapeDataString(path)}?{view}=true")).Text), (reply.Status, reply.Text));
    }
}
