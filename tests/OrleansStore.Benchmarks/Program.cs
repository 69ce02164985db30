using BenchmarkDotNet.Running;
using OrleansStore.Benchmarks;
using OrleansStore.Benchmarks.Tables;

if (args is ["tables"])
{
    await TableComparison.RunAsync();
}
else if (args is ["allocations", .. var processes])
{
    await AllocationTrace.RunAsync(processes.Select(int.Parse));
}
else
{
    BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(args);
}
