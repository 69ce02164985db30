using OrleansStore.Client;

namespace OrleansStore.Samples.Coordination;

/// <summary>Stores an invoice and the state of its order in one transaction, and reads the invoice back.</summary>
internal static class FileSample
{
    public static async Task RunAsync(IStore store)
    {
        // The upload is invisible until it is committed. It could as well come from a FileStream of any size.
        using var document = new MemoryStream("2 books: 30 EUR\n"u8.ToArray());
        var upload = await store.Files.BeginUploadAsync("orders/{17}/invoice.txt", new FileWriteOptions { ContentType = "text/plain" });
        await upload.WriteAsync(document);

        // No reader sees the state without the invoice, or the invoice without the state.
        await store.Transact().Commit(upload).Put("orders/{17}/state", "invoiced").CommitAsync().ThrowIfNotApplied();

        using var reader = new StreamReader(await store.Files.OpenReadAsync("orders/{17}/invoice.txt"));
        Console.WriteLine($"{await store.GetTextAsync("orders/{17}/state")}: {await reader.ReadLineAsync()}");
    }
}
