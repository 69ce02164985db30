using Orleans.Storage;
using OrleansStore.Orleans.Tests.Support;

namespace OrleansStore.Orleans.Tests;

/// <summary>The behaviour that an application relies on when it replaces one grain storage provider with another.</summary>
public abstract class GrainStorageBehaviour(IGrainStorage storage)
{
    private const string Name = "cart";

    private readonly GrainId _grain = Entries.NewGrain();

    [Fact]
    public async Task Read_ResetsTheState_WhenThereIsNoRecord()
    {
        var state = Cart.State("stale", etag: "7");
        state.RecordExists = true;

        await storage.ReadStateAsync(Name, _grain, state);

        Assert.Equal((new Cart(), null, false), (state.State, state.ETag, state.RecordExists));
    }

    [Fact]
    public async Task Write_IsReadBack_AndAlwaysChangesTheETag()
    {
        var state = await WriteAsync("чай 🍵");
        var first = state.ETag;
        await storage.WriteStateAsync(Name, _grain, state);

        var read = await ReadAsync();
        Assert.NotEqual(first, state.ETag);
        Assert.True(state.RecordExists);
        Assert.Equal(("чай 🍵", state.ETag, true), (read.State!.Text, read.ETag, read.RecordExists));
    }

    [Fact]
    public async Task WriteAndClear_ChangeNothing_WhenTheETagIsStale()
    {
        var state = await WriteAsync("first");
        var stale = Cart.State("stale", state.ETag);
        await storage.WriteStateAsync(Name, _grain, state);

        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync(Name, _grain, stale));
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.ClearStateAsync(Name, _grain, stale));
        await Assert.ThrowsAsync<InconsistentStateException>(() => WriteAsync("without an ETag"));

        var read = await ReadAsync();
        Assert.Equal(("first", state.ETag), (read.State!.Text, read.ETag));
    }

    [Theory]
    [InlineData("12345")]
    [InlineData("-3")]
    [InlineData("0")]
    public async Task Write_Fails_WhenItHasAnETagButThereIsNoRecord(string etag)
    {
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync(Name, _grain, Cart.State("tea", etag)));

        Assert.False((await ReadAsync()).RecordExists);
    }

    [Fact]
    public async Task Clear_CanBeRepeated_AndFollowedByAWrite()
    {
        await storage.ClearStateAsync(Name, _grain, Cart.State());
        var state = await WriteAsync("tea");
        var beforeClear = Cart.State("stale", state.ETag);

        await storage.ClearStateAsync(Name, _grain, state);
        await storage.ClearStateAsync(Name, _grain, state);

        Assert.Equal((new Cart(), false), (state.State, state.RecordExists));
        Assert.False((await ReadAsync()).RecordExists);
        state.State!.Text = "cup";
        await storage.WriteStateAsync(Name, _grain, state);
        await Assert.ThrowsAsync<InconsistentStateException>(() => storage.WriteStateAsync(Name, _grain, beforeClear));
        Assert.Equal("cup", (await ReadAsync()).State!.Text);
    }

    [Fact]
    public async Task NullState_IsReadAsANewInstance_ThatCanBeWritten()
    {
        var state = await WriteAsync("tea");
        state.State = null!;
        await storage.WriteStateAsync(Name, _grain, state);

        var read = await ReadAsync();

        Assert.Equal(new Cart(), read.State);
        await storage.WriteStateAsync(Name, _grain, read);
    }

    [Fact]
    public async Task ConcurrentWrites_HaveOneWinner()
    {
        var etag = (await WriteAsync("first")).ETag;

        var errors = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(i => Record.ExceptionAsync(() => storage.WriteStateAsync(Name, _grain, Cart.State($"{i}", etag)))));

        Assert.Equal(7, errors.Count(error => error is InconsistentStateException));
        Assert.Equal($"{Array.IndexOf(errors, null)}", (await ReadAsync()).State!.Text);
    }

    [Fact]
    public async Task States_AreSeparate_WhateverTheirNamesAndKeys()
    {
        // The ADO.NET provider fails on a grain key with braces, so StoredFormatTests has that case.
        var (type, wide) = (StoreSilo.NewName(), new string('я', 2000));
        (string Key, string Name)[] states =
        [
            ("a", "b"), ("a", "B"), ("a/b", "c"), ("a", "b/c"), ("a%2Fb", "c"), ("a", "{b}"), (".", "."), ("a b", "c"), ("a+b", "c"), ("\\#?", "b"),
            (wide + "1", "b"), (wide + "2", "b"),
        ];

        await Task.WhenAll(states.Select((id, i) => storage.WriteStateAsync(id.Name, GrainId.Create(type, id.Key), Cart.State($"{i}"))));

        foreach (var (i, (key, name)) in states.Index())
        {
            var read = Cart.State();
            await storage.ReadStateAsync(name, GrainId.Create(type, key), read);
            Assert.Equal($"{i}", read.State!.Text);
        }
    }

    private async Task<GrainState<Cart>> WriteAsync(string text)
    {
        var state = Cart.State(text);
        await storage.WriteStateAsync(Name, _grain, state);
        return state;
    }

    private async Task<GrainState<Cart>> ReadAsync()
    {
        var state = Cart.State();
        await storage.ReadStateAsync(Name, _grain, state);
        return state;
    }
}
