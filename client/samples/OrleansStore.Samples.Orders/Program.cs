using OrleansStore.Samples.Orders;
using OrleansStore.Testing;

var builder = WebApplication.CreateBuilder(args);
builder.WebHost.UseUrls(builder.Configuration["urls"] ?? "http://127.0.0.1:5080");
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);

// Without a connection string, the sample starts a store in its own memory.
var connectionString = builder.Configuration.GetConnectionString("orleansstore");
await using var ownStore = connectionString is null ? await TestStore.StartAsync() : null;

await OrderService.Build(builder, connectionString ?? ownStore!.ConnectionString).RunAsync();
