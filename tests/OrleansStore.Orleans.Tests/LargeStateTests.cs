using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using OrleansStore.Client;
using OrleansStore.Orleans.State;
using OrleansStore.Orleans.Tests.Support;
using static OrleansStore.Orleans.Tests.Support.Entries;

namespace OrleansStore.Orleans.Tests;

/// <summary>Grain state that does not fit into a record.</summary>
[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class LargeStateTests(StoreSilo silo)
{
    private static readonly string AboveDefault = new('x', StoreLimits.DefaultMaxValueBytes);
    private static readonly string AboveMaximum = new('y', StoreLimits.MaxValueBytes);

    private readonly GrainId _grain = NewGrain();

    private GrainStorage OverHttp => silo.StorageOn(silo.Http);

    private string Path => $"orleans/state/shop/main/{_grain.Type}/{_grain.Key}/s";

    [Theory, InlineData(true), InlineData(false)]
    public async Task State_HasAFile_OnlyWhileItIsLarge(bool isOverHttp)
    {
        var (storage, state) = (isOverHttp ? OverHttp : silo.StorageOn(silo.Services.GetRequiredService<IStore>()), Cart.State());
        foreach (var text in (string[])[AboveDefault, AboveMaximum, "tea", AboveMaximum])
        {
            state.State!.Text = text;
            await storage.WriteStateAsync("s", _grain, state);

            var read = Cart.State();
            await storage.ReadStateAsync("s", _grain, read);
            Assert.True(text == read.State!.Text);
            Assert.Equal(state.ETag, read.ETag);
            Assert.Equal(text != "tea", await silo.Http.Files.GetInfoAsync(Path) is not null);
        }

        await storage.ClearStateAsync("s", _grain, state);
        Assert.Null(await silo.Http.Files.GetInfoAsync(Path));
    }

    [Fact]
    public async Task StaleWrite_ChangesNeitherRecordNorFile_AndLeavesNoUpload()
    {
        var state = Cart.State(AboveMaximum);
        await OverHttp.WriteStateAsync("s", _grain, state);
        var stale = state.ETag;
        await OverHttp.WriteStateAsync("s", _grain, state);

        await Assert.ThrowsAsync<InconsistentStateException>(() => OverHttp.WriteStateAsync("s", _grain, Cart.State(AboveDefault, stale)));
        await Assert.ThrowsAsync<InconsistentStateException>(() => OverHttp.WriteStateAsync("s", _grain, Cart.State("tea", stale)));

        await OverHttp.ReadStateAsync("s", _grain, state);
        Assert.True(AboveMaximum == state.State!.Text);
        Assert.Empty(await silo.Http.Files.ListUploadsAsync(Path).ToListAsync());
    }

    [Fact]
    public async Task Read_Fails_WhenTheFileIsNotTheOneOfTheRecord()
    {
        await OverHttp.WriteStateAsync("s", _grain, Cart.State(AboveMaximum));
        Assert.Equal("application/vnd.orleansstore.grain-state-file", (await silo.Http.GetAsync(Path))!.ContentType);
        await silo.Http.Files.WriteAsync(Path, """{"Text":"other"}"""u8.ToArray());

        var error = await Assert.ThrowsAsync<OrleansException>(() => OverHttp.ReadStateAsync("s", _grain, Cart.State()));

        Assert.Equal(ErrorCode.FileDamaged, error.GetStoreErrorCode());
    }
}
