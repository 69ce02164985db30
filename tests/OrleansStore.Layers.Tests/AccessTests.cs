using OrleansStore.Client.Pipeline;
using OrleansStore.Contract.Jobs;

namespace OrleansStore.Layers.Tests;

[Trait("Category", "Integration")]
public sealed class AccessTests
{
    [Fact]
    public async Task RightsOnTheirPrefixes_AreEnoughForBothLayers_AndAReaderCanOnlyQuery()
    {
        using var fixture = new StoreFixture { Mode = AccessMode.On, BucketCount = 4 };
        await fixture.InitializeAsync();
        try
        {
            using HttpStore writer = await ConnectAsync("writer", KeyRights.Read | KeyRights.Write), reader = await ConnectAsync("reader", KeyRights.Read);
            var (users, jobs) = (await writer.OpenUsersAsync(), writer.Queue<string>("jobs"));
            await jobs.EnqueueAsync("a@x", id: "a");
            await using (RunningWorker.Start(jobs, (job, stop) => job.CompleteAsync(tx => users.In(tx).PutAsync("1", new User(job.Value), stop), stop)))
            {
                await Until.TrueAsync("the job is done", async () => await users.CountAsync() == 1);
            }

            await users.DropIndexAsync("tag");
            var view = await reader.OpenUsersAsync();

            Assert.Equal("1", await view.By("email").Equal("a@x").IdsAsync());
            Assert.Equal(ErrorCode.Forbidden, (await Assert.ThrowsAsync<StoreException>(async () => await view.DeleteAsync("1"))).Code);
            var refused = await Assert.ThrowsAsync<StoreException>(() => reader.Queue<string>("jobs").ProcessAsync((_, _) => Task.CompletedTask));
            Assert.Equal(ErrorCode.Forbidden, refused.Code);

            // Neither the list nor its cursor shows the queues of others.
            await fixture.Administrator.Queue<string>("secret").EnqueueAsync("x");
            var list = new QueueCall(QueueAction.ListQueues, "", new QueueQuery(Limit: 1));
            var own = await reader.CallQueueAsync<QueuesAnswer>(list, default);
            var all = await fixture.Administrator.CallQueueAsync<QueuesAnswer>(list, default);
            Assert.Equal(("jobs", null, "secret"), (Assert.Single(own.Items), own.Next, all.Next));
            refused = await Assert.ThrowsAsync<StoreException>(async () => await writer.Queue<int>("secret").GetStatisticsAsync());
            Assert.Equal(ErrorCode.Forbidden, refused.Code);
        }
        finally
        {
            await fixture.DisposeAsync();
        }

        async Task<HttpStore> ConnectAsync(string name, KeyRights rights)
        {
            var access = fixture.Administrator.Access;
            await access.CreateRoleAsync(new AccessRole(name) { Rules = [AccessRule.Of("users/", rights), AccessRule.Of("jobs/", rights)] });
            await access.CreateUserAsync(name, [name]);
            var token = (await access.CreateCredentialAsync(name)).Token;
            return fixture.Connect(options => options.Token = token);
        }
    }
}
